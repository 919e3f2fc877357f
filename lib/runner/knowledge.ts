/**
 * Finds out whether a program knows a workload. It doesn't if it rejects the workload's own
 * request in the same words as a type that no program knows. In case of doubt, it does.
 */
import type { SendBody } from "../node/node.ts";
import { all } from "../runtimes/runtimes.ts";
import { ErrorCode } from "../util/errors.ts";
import { USAGE } from "./log_errors.ts";
import { hasSucceeded, type Reaction } from "./reaction.ts";

/** For the workload of each challenge, a request that those of the other challenges don't have. */
const OWN_REQUESTS: Readonly<Record<string, SendBody>> = {
  "echo": { type: "echo", echo: "Please echo 1" },
  "unique-ids": { type: "generate" },
  "broadcast": { type: "broadcast", message: 1 },
  "g-counter": { type: "add", delta: 1 },
  "kafka": { type: "send", key: "1", msg: 1 },
  "txn-rw-register": { type: "txn", txn: [["w", 1, 1]] },
};
const TOPOLOGY = { type: "topology", topology: { n0: [] } };
const NONSENSE = { type: "gyreprobe" };
/** Matches the words with which programs refuse a type, and the errors of a failed lookup in a table of handlers. */
const REFUSAL =
  /\b(unknown|unhandled|unexpected|unrecogni[sz]ed|unsupported)\W+(\w+ )?(type|message|msg|request|variant|body|payload|command|event|method|rpc|op)|no (\w+ ){0,2}handler|handler.* not (found|registered)|not (yet )?(supported|implemented)|invalid (\w+ )?type|(key|attribute|value)error.*<type>|(resolve|discriminator|serializer).*<type>|is not (a function|callable)/i;

export type Knowledge =
  | { kind: "known" }
  /** It has not answered `init`. */
  | { kind: "no-init" }
  /** The program has refused a request of this type, or ignored it. */
  | { kind: "refused" | "silent"; type: string }
  /** It has printed its usage, and exited before `init`. */
  | { kind: "usage"; lines: readonly string[] };

const KNOWN: Knowledge = { kind: "known" };

/**
 * Returns a function that asks one program about a workload, once.
 *
 * @param ask Sends requests to a new process, as a program may choose its workload by its first request.
 */
export function examiner(
  ask: (requests: readonly SendBody[]) => Promise<Reaction>,
): (workload: string) => Promise<Knowledge> {
  let toNonsense: Promise<Reaction> | undefined;
  const judge = (reaction: Reaction) =>
    knowledgeIn(reaction, () => toNonsense ??= ask([NONSENSE]));
  const examine = async (workload: string) => {
    const request = OWN_REQUESTS[workload]!;
    const reaction = await ask(
      workload === "broadcast" ? [TOPOLOGY, request] : [request],
    );
    const knowledge = await judge(reaction);
    // A node that lacks only the handler of "topology" has a bug.
    return reaction.type === TOPOLOGY.type && knowledge !== KNOWN
      ? await judge(await ask([request]))
      : knowledge;
  };
  const answers = new Map<string, Promise<Knowledge>>();
  return (workload) => {
    if (!answers.has(workload)) answers.set(workload, examine(workload));
    return answers.get(workload)!;
  };
}

async function knowledgeIn(
  reaction: Reaction,
  askNonsense: () => Promise<Reaction>,
): Promise<Knowledge> {
  const { type, reply, hasExited, hasError, lines, sent } = reaction;
  if (hasSucceeded(reaction)) return KNOWN;
  if (type === "init") {
    return hasExited && lines.some((line) => USAGE.test(line))
      ? { kind: "usage", lines }
      : { kind: "no-init" };
  }
  const isUnsupported = reply?.type === "error" &&
    reply["code"] === ErrorCode.notSupported;
  const refusals = refusalsIn(reaction, type);
  if (
    sent.size > 0 || (isUnsupported ? placesIn(reaction) : refusals).length > 0
  ) {
    const usual = await askNonsense();
    // A node that begins to work on a request, or fails in another place, has a handler for it.
    if (
      !isWithin([...sent], [...usual.sent]) ||
      !isWithin(placesIn(reaction), placesIn(usual))
    ) return KNOWN;
    if (refusalsIn(usual, type).some((line) => refusals.includes(line))) {
      return { kind: "refused", type };
    }
  }
  if (isUnsupported) return { kind: "refused", type };
  return reply || hasExited || hasError ? KNOWN : { kind: "silent", type };
}

function isWithin(some: readonly string[], others: readonly string[]): boolean {
  return some.every((one) => others.includes(one));
}

/** Returns the user's lines in the stacks of a reaction's errors. */
function placesIn({ lines }: Reaction): string[] {
  return all("errors").flatMap(({ find }) => find(lines)).flatMap((
    { places },
  ) => places)
    .filter(({ isOwn }) => isOwn).flatMap(({ text }) => text ?? []);
}

/** Returns the lines that refuse a request, without the request itself, and without times and ids. */
function refusalsIn(
  { reply, lines, exitCode, hasError }: Reaction,
  type: string,
): string[] {
  // With Maelstrom's Go library, a program that ignores the result of `Run` just ends.
  if (exitCode === 0 && !reply && !hasError) return [""];
  const name = RegExp(
    `(?<![\\w/])(${type}|${NONSENSE.type})(?![\\w/]|\\.\\w)`,
    "gi",
  );
  return [...lines, String(reply?.["text"] ?? "")].flatMap((line) => {
    const plain = line.replace(name, "<type>").replace(
      /(?<=.)(\{|map\[).*|\d+/g,
      "",
    );
    return REFUSAL.test(plain) ? plain : [];
  });
}
