/** Says in plain words what a check has found. */
import type { Finding, HistoryEntry, Violation } from "../../lib/sim/mod.ts";
import type { TraceEvent } from "./trace_event.ts";

/** What a failed check means, by its name. */
const MEANINGS: Readonly<Record<string, string>> = {
  linearizable: "The answers contradict each other",
  counter: "Wrong count",
  set: "Wrong values",
  "unique-ids": "Duplicate id",
  echo: "Wrong echo",
  succeeded: "No request succeeded",
  offsets: "Two messages have the same offset",
  duplicates: "A message is there twice",
  unsent: "A message that nobody sent",
  order: "Messages are in the wrong order",
  skipped: "A message was skipped",
  lost: "A message was lost",
  committed: "Wrong committed offset",
  agreement: "The nodes disagree",
  "incompatible-order": "The nodes disagree about the order",
  "own-writes": "A client doesn’t see its own write",
  monotonic: "A client got an older value than before",
  unwritten: "A value that nobody wrote",
  internal: "A transaction contradicts itself",
  "lost-update":
    "Two transactions overwrote the same value: one update is lost",
  G1a: "A transaction read a value that was never committed",
  G1b: "A transaction read a value that was only there in between",
};
/** The names of cycles of dependencies between transactions. */
const CYCLE = /^G(?:0|1c|-|2)/;
/** The library's description of a node that lacks a handler for one of the first requests. */
const UNHANDLED = /^(n\d+) replied to "(\w+)" with error 10:/;
/** The library's description of a message to an unknown id. */
const MISADDRESSED = /^(n\d+) wrote to ("(.*)"), which does not exist$/;
/** What some texts mean, whatever the check. */
const SPECIAL: readonly (readonly [RegExp, string])[] = [
  [/ is missing \d+ of \d+ /, "Lost values"],
  [/ more than once/, "A value is there twice"],
  [/ contains .+, but .+ doesn't$/, "The nodes end with different values"],
];
/** The most important part of some texts, and its short form. */
const PARTS: readonly (readonly [RegExp, string])[] = [
  [/a read of (n\d+), returned (\S+),/, "$1 returned $2"],
  [/^(n\d+)'s final read returned (\S+),/, "$1 returned $2"],
  [
    /^(n\d+)'s final read is missing (\d+) of (\d+)/,
    "$1, for example, lacks $2 of the $3 confirmed ones",
  ],
  [/both got (\S+)$/, "$1 was handed out twice"],
];
/**
 * The library's description of a node that doesn't answer. If others were out of
 * reach, it names them, the time, and how many nodes were left.
 */
const SILENT =
  /^(n\d+) made no progress (?:after the faults|while (.+) (was|were) out of reach \((.+)\), although (.+) must be enough)\. It/;
/** Problems that have nothing to do with nodes out of reach: only timeouts (0) and temporary errors (11) may. */
const UNRELATED = /returned nothing|, failed: (?!0:|11:)/;
/** The error of a node that answers, but refuses everything. */
const REFUSING = /, failed: (?:\d+: )?(.+)$/;
const FORGOTTEN = /the handler of "[^"]+" returned nothing/;
/** Names a request by its number, which the page doesn't show, and by its type. */
const REQUEST = /operation \d+, ("[^"]+"),/;
const OPERATIONS = /\boperations? (\d+)(?: and (\d+))?/g;
const DUPLICATE = /^operations (\d+) and (\d+) both got (.+)$/;
/** The reason for which a history has no order. */
const STUCK = /^key (.+): no order .* operation (\d+), read/;

const WRONG_CAS = /^key (.+): no order .* operation \d+, cas \[(.+),(.+)\]$/;

/** Returns the key, and the read that contradicts other operations, if a text names them. */
function stuckIn(
  text: string,
  history: readonly HistoryEntry[],
): { key: string; read: HistoryEntry } | undefined {
  const [, key, index] = STUCK.exec(text) ?? [];
  const read = history.find((entry) => entry.index === Number(index));
  return key === undefined || read === undefined ? undefined : { key, read };
}

/**
 * Returns a sentence about a failed check.
 *
 * @param finding The check's name and text.
 * @param history The clients' operations.
 */
export function saidOf(
  { check, text }: Pick<Finding | Violation, "check" | "text">,
  history: readonly HistoryEntry[] = [],
): string {
  const stuck = stuckIn(text, history);
  if (stuck !== undefined) return readText(stuck.key, stuck.read, history);
  const [, key, from, to] = WRONG_CAS.exec(text) ?? [];
  if (key !== undefined) {
    return `Wrong cas: key ${key} was changed from ${from} to ${to}, but its value was another one`;
  }
  const [, silent, away, verb] = SILENT.exec(text) ?? [];
  const refusal = REFUSING.exec(text)?.[1];
  if (silent !== undefined && refusal !== undefined) {
    return `${silent} answers with errors: ${refusal}`;
  }
  if (silent !== undefined) {
    return FORGOTTEN.exec(text)?.[0].replace("the", "The") ??
      `${silent} doesn’t answer ${
        away
          ? `while ${away} ${verb === "was" ? "is" : "are"} out of reach`
          : "requests"
      }`;
  }
  const [, sender, receiver] = MISADDRESSED.exec(text) ?? [];
  if (sender !== undefined) {
    return `${sender} sent a message to ${receiver}, which doesn’t exist`;
  }
  const [, node, type] = UNHANDLED.exec(text) ?? [];
  if (node !== undefined) {
    return `${node} has no handler for "${type}": add node.on("${type}", () => ({}))`;
  }
  const special = SPECIAL.find(([pattern]) => pattern.test(text))?.[1];
  const meaning = special ?? MEANINGS[check] ??
    (CYCLE.test(check)
      ? "Transactions were mixed: no order explains their results"
      : undefined);
  if (meaning === undefined) return plain(text, history);
  for (const [pattern, short] of PARTS) {
    const found = pattern.exec(text)?.[0];
    if (found) return `${meaning}: ${found.replace(pattern, short)}`;
  }
  return meaning;
}

/**
 * Returns what has led to a failed check, in words, or the check's own text.
 *
 * @param finding The check's text.
 * @param history The clients' operations.
 * @param trace The lines of the trace.
 */
export function causeOf(
  { text }: Pick<Finding, "text">,
  history: readonly HistoryEntry[],
  trace: readonly string[] = [],
): string {
  const receiver = MISADDRESSED.exec(text)?.[3];
  if (receiver !== undefined) {
    return /^\d+$/.test(receiver)
      ? "The ids in node.nodeIds are n0, n1 and so on. “for…in” gives their indexes: use “for…of”."
      : "The ids of the nodes are in node.nodeIds. The stores are lin-kv, seq-kv and lww-kv.";
  }
  if (WRONG_CAS.test(text)) {
    return "A node must refuse such a cas: with error 22, or with error 20 if the key doesn’t exist.";
  }
  const [, one, other, id] = DUPLICATE.exec(text) ?? [];
  const got = history.filter(({ index }) =>
    index === Number(one) || index === Number(other)
  );
  if (got.length === 2) {
    return got.map((entry) => {
      const { node, completedAt } = entry;
      const source = sourceOf(entry, id!, trace);
      const from = source === node ? node : `${source} through ${node}`;
      return `${clientOf(entry)} got ${id} from ${from} at ${
        Math.round(completedAt)
      } ms.`;
    }).join(" ");
  }
  const stuck = stuckIn(text, history);
  if (stuck === undefined) {
    const [, node, away, verb, time] = SILENT.exec(text) ?? [];
    const atMs = outageIn(text);
    return atMs === undefined
      ? plain(text.replace(SILENT, `${node}`), history)
      : `${away} ${verb} out of reach from ${time}, and ${node} kept clients waiting, such as at ${atMs} ms. Does a handler wait for all other nodes? Reply without those that don't answer, and retry in the background`;
  }
  const { key, read } = stuck;
  const write = history.findLast((entry) =>
    entry.f === "write" && String(entry.key) === key &&
    entry.completedAt < read.invokedAt
  );
  if (write === undefined) {
    return isWritten(key, read, history)
      ? plain(text, history)
      : `${read.node} must answer with error 20 if the key doesn't exist.`;
  }
  const [written, seen] = [write.value, read.result].map((value) =>
    JSON.stringify(value ?? null)
  );
  if (written === seen) return plain(text, history);
  return `${
    clientOf(write)
  } wrote ${written} to key ${key} through ${write.node}. After that, ${
    clientOf(read)
  } read ${seen} through ${read.node}.`;
}

/** Returns the middle of the time for which a silent node couldn't reach others, in ms, if that is why it was silent. */
export function outageIn(text: string): number | undefined {
  const [from, until] = SILENT.exec(text)?.[4]?.match(/[\d.]+/g)?.map(Number) ??
    [];
  return until === undefined || UNRELATED.test(text)
    ? undefined
    : Math.round((from! + until) / 2);
}

function clientOf({ process }: HistoryEntry): string {
  return process.split(".")[0]!;
}

/** Returns the node that a client's value comes from. The node that the client asked may have got it from another one. */
function sourceOf(
  { node, invokedAt, completedAt }: HistoryEntry,
  value: string,
  trace: readonly string[],
): string {
  let source = node;
  for (const line of trace.toReversed()) {
    const { t, e, src, dest, body }: TraceEvent = JSON.parse(line);
    if (t < invokedAt) break;
    if (t > completedAt || e !== "send" || dest !== source) continue;
    if (body!.in_reply_to === undefined || !/^n\d/.test(src!)) continue;
    const { msg_id: _, in_reply_to: __, ...others } = body!;
    const isIt = Object.values(others).some((one) =>
      JSON.stringify(one) === value
    );
    if (isIt) source = src!;
  }
  return source;
}

/** Returns a check's text with the times of requests instead of their numbers, and with a hint. */
export function plain(
  text: string,
  history: readonly HistoryEntry[] = [],
): string {
  const timeOf = (index: string) => {
    const found = history.find((entry) => entry.index === Number(index));
    return found && `${Math.round(found.invokedAt)} ms`;
  };
  return text.replace(REQUEST, "$1")
    .replace(OPERATIONS, (whole, one: string, other?: string) => {
      const times = [one, other].flatMap((index) => index ?? [])
        .map(timeOf);
      return times.includes(undefined)
        ? whole
        : `the request${other ? "s" : ""} at ${times.join(" and ")}`;
    })
    .replace(
      /key does not exist$/,
      "$&. kv.readOr(key, 0) returns 0 for a missing key",
    )
    .replace(/^the request/, "The request")
    .replace(/missing field ('[^']+')/, "$1 is missing or undefined");
}

/** Whether a client sent the value that a read returned, before a time in ms. */
function isWritten(
  key: string,
  { result }: HistoryEntry,
  history: readonly HistoryEntry[],
  beforeMs = Infinity,
): boolean {
  const value = JSON.stringify(result ?? null);
  return history.some((entry) =>
    String(entry.key) === key && entry.invokedAt < beforeMs &&
    entry.f !== "read" &&
    [entry.value].flat().some((one) => JSON.stringify(one) === value)
  );
}

/** Describes a read that contradicts other operations. */
function readText(
  key: string,
  read: HistoryEntry,
  history: readonly HistoryEntry[],
): string {
  const { result, invokedAt } = read;
  if (result == null || isWritten(key, read, history, invokedAt)) {
    return `Stale read: a client got an old value of key ${key}`;
  }
  return `Wrong read: a client got ${JSON.stringify(result)} from key ${key}, ${
    isWritten(key, read, history)
      ? "which contradicts other answers"
      : "which no client has written"
  }`;
}
