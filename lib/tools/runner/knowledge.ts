/**
 * Finds out whether a program knows a workload. A program that treats each of
 * the workload's own requests like a made-up request doesn't know the workload.
 */
import type { SendBody } from "../../core/node/node.ts";
import { memoized } from "../../util/memoized.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import {
  comparableWords,
  disguise,
  listDifferences,
  loggedWords,
} from "./disguise.ts";
import { USAGE } from "./log_errors.ts";
import { type Ask, hasSucceeded, type Reaction } from "./reaction.ts";

const TOPOLOGY = { type: "topology", topology: { n0: [] } };
/**
 * For the workload of each challenge, the requests that no other challenge has.
 */
const OWN_REQUESTS: Readonly<Record<string, NonEmpty<SendBody>>> = {
  "echo": [{ type: "echo", echo: "Please echo 1" }],
  "unique-ids": [{ type: "generate" }],
  "broadcast": [
    TOPOLOGY,
    { type: "broadcast", message: 1 },
  ],
  "g-counter": [{ type: "add", delta: 1 }],
  "kafka": [
    { type: "send", key: "1", msg: 1 },
    { type: "poll", offsets: { 1: 0 } },
    { type: "commit_offsets", offsets: { 1: 0 } },
    { type: "list_committed_offsets", keys: ["1"] },
  ],
  "txn-rw-register": [{ type: "txn", txn: [["w", 1, 1]] }],
};
/** A request that no program knows. */
export const NONSENSE: SendBody = { type: "gyreprobe" };
/**
 * A difference between a real and a disguised request counts if it shows in
 * this many tries. Fewer suffice if each try has to wait for the timeout.
 */
const TRIES = { usual: 5, unanswered: 2 };

/** The result of asking a program about a workload. */
export type Knowledge =
  /** The program knows the workload, refuses it, or has not answered `init`. */
  | { kind: "known" | "refused" | "no-init" }
  /**
   * The program has ignored a request of this type, as a stuck handler would.
   */
  | { kind: "silent"; type: string }
  /** The program has printed its usage, and exited before `init`. */
  | { kind: "usage"; lines: readonly string[] };

/** Two ways to get a program's reaction to a request. */
interface Asker {
  /** Sends the request anew. */
  ask: Ask;
  /** Reuses the reaction if this request has been sent before. */
  askOnce: Ask;
}

/**
 * Returns a function that asks a program about a workload, and caches the
 * answer.
 */
export function createExaminer(
  ask: Ask,
): (workload: string) => Promise<Knowledge> {
  const asker = { ask, askOnce: memoized(ask) };
  let logsRefusal: Promise<boolean> | undefined;
  return memoized(async (workload: string): Promise<Knowledge> => {
    const requests = OWN_REQUESTS[workload];
    if (!requests) throw new Error(`No challenge has the workload ${workload}`);
    const first = await asker.askOnce(requests[0]);
    if (hasSucceeded(first)) return { kind: "known" };
    if (hasFailedToStart(first)) return explainFailedStart(first);
    const probes = requests.map((request) => probeKnowledge(request, asker));
    // A counter's `read` isn't in `OWN_REQUESTS`, because broadcast has one too.
    if (workload === "g-counter") probes.push(readsCounter(asker));
    const areKnown = await Promise.all(probes);
    if (areKnown.includes(true)) return { kind: "known" };
    if (!isUnanswered(first)) return { kind: "refused" };
    // Silence counts as a refusal if the program logs the types that it lacks.
    if (first.lines.length > 0) {
      logsRefusal ??= logsUnknownTypes(asker);
      if (await logsRefusal) return { kind: "refused" };
    }
    return { kind: "silent", type: first.type };
  });
}

/** Whether a program didn't get past `init`, and so never saw the request. */
function hasFailedToStart({ type }: Reaction): boolean {
  return type === "init";
}

function explainFailedStart({ hasExited, lines }: Reaction): Knowledge {
  const hasPrintedUsage = hasExited && lines.some((line) => USAGE.test(line));
  return hasPrintedUsage ? { kind: "usage", lines } : { kind: "no-init" };
}

/**
 * Asks a program, and returns whether it knows a request: the request succeeds,
 * or the reactions to the request and to its disguise differ in the same way
 * each time. The disguise is a request of the same shape, with made-up names.
 */
async function probeKnowledge(
  request: SendBody,
  { ask, askOnce }: Asker,
): Promise<boolean> {
  /** The differences that every try has shown. */
  let lasting: string[] | undefined;
  for (let tries = 1;; tries++) {
    const pair = await Promise.all([
      tries === 1 ? askOnce(request) : ask(request),
      ask(disguise(request)),
    ]);
    const [real, madeUp] = pair;
    if (hasSucceeded(real)) return true;
    // A failed start leaves nothing to compare, so the test must decide.
    if (pair.some(hasFailedToStart)) return true;
    const differences = listDifferences(real, madeUp);
    const earlier: string[] = lasting ?? differences;
    lasting = differences.filter((difference) => earlier.includes(difference));
    if (lasting.length === 0) return false;
    const maxTries = pair.some(isUnanswered) ? TRIES.unanswered : TRIES.usual;
    if (tries >= maxTries) return true;
  }
}

/**
 * Whether a program's `read` belongs to a counter, and not to broadcast. A
 * counter returns a number, or fails because a service has none yet.
 */
async function readsCounter(asker: Asker): Promise<boolean> {
  const read = { type: "read" };
  const reaction = await asker.askOnce(read);
  if (hasSucceeded(reaction)) {
    return typeof reaction.reply?.["value"] === "number";
  }
  const hasSentMessages = reaction.sent.size > 0;
  if (!hasSentMessages) return false;
  const isBroadcast = hasSucceeded(await asker.askOnce(TOPOLOGY));
  return !isBroadcast && await probeKnowledge(read, asker);
}

/**
 * Whether a program logs something for a made-up type that it doesn't log for a
 * request that it handles.
 */
async function logsUnknownTypes({ ask, askOnce }: Asker): Promise<boolean> {
  for (const [request] of Object.values(OWN_REQUESTS)) {
    if (!hasSucceeded(await askOnce(request))) continue;
    const [usual, madeUp, madeUpAgain] = await Promise.all([
      ask(request, { lingers: true }),
      ask(NONSENSE),
      ask(NONSENSE),
    ]);
    const expected = new Set([
      ...loggedWords(usual),
      ...comparableWords(NONSENSE.type),
    ]);
    // The second try removes random words.
    const repeated = new Set(loggedWords(madeUpAgain));
    return loggedWords(madeUp).some((word) =>
      repeated.has(word) && !expected.has(word)
    );
  }
  return false;
}

function isUnanswered({ reply, hasExited }: Reaction): boolean {
  return !reply && !hasExited;
}
