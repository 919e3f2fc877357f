/** Hints below a verdict: problems that Maelstrom accepts, and probable reasons. */
import type { HistoryEntry } from "../checkers/history.ts";
import { blockedReader } from "./blocked_reader.ts";
import { hintOnOverwriting, hintOnSum, oldValue } from "./lost_updates.ts";
import { isBetweenNodes } from "../runner/network.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { listed } from "../util/listed.ts";

/** More messages per request than this can be a retry storm. */
const MIN_STORM = 200;
/** They are one if there are more than this for each pair of nodes. */
const STORM_PER_PAIR = 10;
/** They also are one if each message was sent this many times. */
const STORM_REPEATS = 5;
/** The number of messages that are searched for repeats. */
const SEARCHED = 20_000;

/**
 * The number of messages per request between nodes, and with services.
 *
 * @param result The test's result.
 */
export function messagesPerRequest(
  { history, messagesBetweenNodes }: TestResult,
): number {
  const requests = history.filter(({ final }) => !final).length;
  return requests === 0 ? 0 : messagesBetweenNodes / requests;
}

/**
 * Returns hints on a test's result, the most important ones first.
 *
 * @param result The result.
 * @param options The test's options.
 * @param wrongReply What is wrong with a reply that didn't reach its client.
 */
export function hintsOn(
  result: TestResult,
  { workload, nodeIds }: TestOptions,
  wrongReply: string | undefined,
): string[] {
  const isValid = result.outcome === "valid";
  const hints: string[] = [];
  if (wrongReply !== undefined) hints.push(wrongReply);
  const each = messagesPerRequest(result);
  const pairs = nodeIds.length * (nodeIds.length - 1);
  if (
    wrongReply === undefined && each > MIN_STORM &&
    (each > STORM_PER_PAIR * pairs || repeats(result) > STORM_REPEATS ||
      result.outcome === "unknown") // so many that nodes had no time for clients
  ) {
    hints.push(
      `retry storm: ${
        Math.round(each).toLocaleString("en")
      } messages per request; retry only after a timeout, stop when the reply arrives, and don't forward what a node already has`,
    );
  }
  // One of each kind is enough.
  hints.push(
    ...result.hints.filter(({ check }, i) =>
      result.hints.findIndex((other) => other.check === check) === i
    ).map(({ text }) => text),
  );
  if (result.outcome === "invalid" && hasRoundedIds(result)) {
    hints.push(
      `numbers above ${Number.MAX_SAFE_INTEGER} may be rounded, for example by Reply in Maelstrom's Go library: return the id as a string`,
    );
  }
  if (isValid) hints.push(...unansweredReads(result.history));
  const more = [reusedId(result), wrongValue(result, workload, nodeIds.length)];
  hints.push(...more.filter((hint) => hint !== undefined));
  return hints;
}

/** Why nodes returned a wrong value, or may do so in the next test. */
function wrongValue(
  result: TestResult,
  workload: string,
  nodeCount: number,
): string | undefined {
  if (result.outcome === "valid") {
    return nodeCount > 1 ? oldValue(result) : undefined;
  }
  const blocked = blockedReader(result);
  if (blocked !== undefined || nodeCount === 1) return blocked;
  switch (workload) {
    case "g-counter":
    case "pn-counter":
      return hintOnSum(result) ?? oldValue(result);
    case "kafka":
      return hintOnOverwriting(result);
    default:
      return undefined;
  }
}

/** How often nodes sent each message, on average. */
function repeats({ messages }: TestResult): number {
  const sent = messages.filter(isBetweenNodes).slice(0, SEARCHED);
  const different = new Set(
    sent.map(({ line }) => line.replace(/"(msg_id|id)":\d+,?/g, "")),
  );
  return sent.length / Math.max(1, different.size);
}

/** A node that gives several requests to the same receiver the same `msg_id`. */
function reusedId({ messages, causedFaults }: TestResult): string | undefined {
  const seen = new Map<string, string>();
  for (const message of messages.slice(0, SEARCHED)) {
    const { src, dest, line } = message;
    if (!isBetweenNodes(message) || line.includes('"in_reply_to"')) continue;
    const { msg_id, ...body } = JSON.parse(line).body;
    if (msg_id === undefined || msg_id === null) continue;
    const key = `${src} ${dest} ${msg_id}`;
    const text = JSON.stringify(body);
    // A retry may have the same id, and a restarted node begins from the start.
    if (
      (seen.get(key) ?? text) !== text &&
      !causedFaults.some(({ kind, nodes }) =>
        kind === "kill" && nodes.includes(src)
      )
    ) {
      return `${src} gave different requests to ${dest} the same 'msg_id', ${msg_id}: it can't know which one a reply belongs to`;
    }
    seen.set(key, text);
  }
  return undefined;
}

/** The nodes that did not answer their last read, with the reason of the first. */
function unansweredReads(history: readonly HistoryEntry[]): string[] {
  const refused = history.filter(({ final, f, status }) =>
    final && f === "read" && status !== "ok"
  );
  const [first] = refused;
  if (first === undefined) return [];
  const nodes = [...new Set(refused.map(({ node }) => node))].sort();
  const { error = "no reply" } = first;
  return [
    `${listed(nodes)} did not answer ${
      nodes.length === 1 ? "its last read" : "their last reads"
    }: ${error}`,
  ];
}

/** Whether two unique ids are the same number, which is too large for a float. */
function hasRoundedIds({ history }: TestResult): boolean {
  const ids = new Set<string>();
  return history.some(({ f, result }) => {
    if (f !== "generate" || typeof result !== "bigint") return false;
    const id = String(result);
    return ids.size === ids.add(id).size;
  });
}
