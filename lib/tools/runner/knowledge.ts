/**
 * Finds out whether a program knows a workload. A program that treats each of the
 * workload's own requests like a made-up request doesn't know the workload.
 */
import type { SendBody } from "../../core/node/node.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { memoized } from "../../util/memoized.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { all } from "../languages/runtimes.ts";
import { USAGE } from "./log_errors.ts";
import { type Ask, hasSucceeded, type Reaction } from "./reaction.ts";

const TOPOLOGY = { type: "topology", topology: { n0: [] } };
/** For the workload of each challenge, the requests that those of the other challenges don't have. */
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
/** A difference must show this many times. Fewer tries suffice if each one lasts until the timeout. */
const TRIES = { usual: 5, unanswered: 2 };
/** Python and Ruby suggest a similar name, which a made-up one may not have. */
const SUGGESTION = /Did you mean.*/;

export type Knowledge =
  /** With "no-init", the program has not answered `init`. */
  | { kind: "known" | "refused" | "no-init" }
  /** It has ignored a request of this type, as a handler that is stuck would. */
  | { kind: "silent"; type: string }
  /** It has printed its usage, and exited before `init`. */
  | { kind: "usage"; lines: readonly string[] };

/** Two ways to get a program's reaction to a request. */
interface Asker {
  /** Sends the request anew. */
  ask: Ask;
  /** Reuses the reaction if this request has been sent before. */
  askOnce: Ask;
}

/** Returns a function that asks one program about a workload, once. */
export function createExaminer(
  ask: Ask,
): (workload: string) => Promise<Knowledge> {
  const asker = { ask, askOnce: memoized(ask) };
  let logsRefusal: Promise<boolean> | undefined;
  return memoized(async (workload: string): Promise<Knowledge> => {
    const requests = OWN_REQUESTS[workload];
    if (!requests) throw new Error(`No challenge has the workload ${workload}`);
    const first = await asker.askOnce(requests[0]);
    const { type, hasExited, lines } = first;
    if (hasSucceeded(first)) return { kind: "known" };
    if (type === "init") {
      return hasExited && lines.some((line) => USAGE.test(line))
        ? { kind: "usage", lines }
        : { kind: "no-init" };
    }
    const known = await Promise.all([
      ...requests.map((request) => knows(request, asker)),
      workload === "g-counter" && readsCounter(asker),
    ]);
    if (known.includes(true)) return { kind: "known" };
    if (!isUnanswered(first)) return { kind: "refused" };
    const isRefused = lines.length > 0 &&
      await (logsRefusal ??= logsUnknownTypes(asker));
    return isRefused ? { kind: "refused" } : { kind: "silent", type };
  });
}

/** Whether a request succeeds, or the program reacts to it and to a made-up request with the same difference each time. */
async function knows(
  request: SendBody,
  { ask, askOnce }: Asker,
): Promise<boolean> {
  /** The differences that every try has shown. */
  let lasting: string[] | undefined;
  for (let tries = 1;; tries++) {
    const pair = await Promise.all([
      tries === 1 ? askOnce(request) : ask(request),
      ask(disguised(request)),
    ]);
    const [real, madeUp] = pair;
    if (hasSucceeded(real)) return true;
    // A failed start leaves nothing to compare, so the test must decide.
    if (pair.some(({ type }) => type === "init")) return true;
    lasting = listDifferences(real, madeUp)
      .filter((difference) => lasting?.includes(difference) ?? true);
    if (lasting.length === 0) return false;
    const maxTries = pair.some(isUnanswered) ? TRIES.unanswered : TRIES.usual;
    if (tries >= maxTries) return true;
  }
}

function listDifferences(real: Reaction, madeUp: Reaction): string[] {
  const realTraits = listTraits(real);
  const madeUpTraits = listTraits(madeUp);
  return [
    ...without(realTraits, madeUpTraits).map((trait) => `+${trait}`),
    ...without(madeUpTraits, realTraits).map((trait) => `-${trait}`),
  ];
}

/** Whether a program's `read` belongs to a counter, and not to broadcast. A counter returns a number, or fails because a service has none yet. */
async function readsCounter(asker: Asker): Promise<boolean> {
  const read = { type: "read" };
  const reaction = await asker.askOnce(read);
  if (hasSucceeded(reaction)) {
    return typeof reaction.reply?.["value"] === "number";
  }
  if (reaction.sent.size === 0) return false;
  const isBroadcast = hasSucceeded(await asker.askOnce(TOPOLOGY));
  return !isBroadcast && await knows(read, asker);
}

/** Whether a program logs something for a made-up type that it doesn't log for a request that it handles. */
async function logsUnknownTypes({ ask, askOnce }: Asker): Promise<boolean> {
  for (const [request] of Object.values(OWN_REQUESTS)) {
    if (!hasSucceeded(await askOnce(request))) continue;
    const [usual, madeUp, madeUpAgain] = await Promise.all([
      ask(request, { lingers: true }),
      ask(NONSENSE),
      ask(NONSENSE),
    ]);
    const expected = [...loggedWords(usual), ...comparableWords(NONSENSE.type)];
    // The second try removes random words.
    const repeated = new Set(loggedWords(madeUpAgain));
    return without(loggedWords(madeUp), expected)
      .some((word) => repeated.has(word));
  }
  return false;
}

/**
 * Returns a request of the same shape, with its type and its fields' names in ROT13.
 * The field `key` stays, because a program may know it from the services.
 */
function disguised({ type, ...fields }: SendBody): SendBody {
  const renamed = Object.entries(fields)
    .map(([name, value]) => [name === "key" ? name : rot13(name), value]);
  return { type: rot13(type), ...Object.fromEntries(renamed) };
}

/** Lists the parts of a reaction. The order of words doesn't count, because maps print in any order. */
function listTraits({ reply, exitCode, lines, sent }: Reaction): string[] {
  const places = all("errors").flatMap(({ find }) => find(lines))
    .flatMap(({ places }) => places).filter(({ isOwn }) => isOwn);
  return [
    `exit ${exitCode}`,
    `error ${reply?.["code"]}`,
    ...[...sent].map((type) => `sent ${comparableWords(type)}`),
    ...places.map(({ file, line }) => `${file}:${line}`),
    ...listNumberedWords([stringifyExact(reply ?? {}), ...lines]),
  ];
}

/** Returns each word of some lines with the number of its occurrence, such as "type 2". */
function listNumberedWords(lines: readonly string[]): string[] {
  // A timer may log the same line any number of times, so each line counts once.
  const distinctLines = new Map(lines.map((line) => {
    const words = comparableWords(line).sort();
    return [words.join(), words];
  }));
  const counts = new Map<string, number>();
  return [...distinctLines.values()].flat().map((word) => {
    const count = (counts.get(word) ?? 0) + 1;
    counts.set(word, count);
    return `${word} ${count}`;
  });
}

function loggedWords({ lines }: Reaction): string[] {
  return lines.flatMap(comparableWords);
}

/** Returns the words of a text, folded so that a request and its disguise have the same. Words with digits, such as times and ids, are left out. */
function comparableWords(text: string): string[] {
  const folded = foldRot13(text.replace(SUGGESTION, "").toLowerCase());
  return folded.split(/[^\p{L}\d]+/u).filter((word) => /^\D+$/.test(word));
}

/** Maps n–z to a–m, which makes a text equal to its ROT13. */
function foldRot13(text: string): string {
  return text.replace(/[n-z]+/g, rot13);
}

function rot13(text: string): string {
  return text.replace(
    /[a-z]/g,
    (letter) =>
      String.fromCharCode(letter.charCodeAt(0) + (letter < "n" ? 13 : -13)),
  );
}

function isUnanswered({ reply, hasExited }: Reaction): boolean {
  return !reply && !hasExited;
}

function without(some: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others);
  return some.filter((item) => !excluded.has(item));
}
