/** Probable reasons for lost updates of values in services. */
import type { HistoryEntry } from "../checkers/history.ts";
import { ErrorCode } from "../util/errors.ts";
import { listed } from "../util/listed.ts";
import { isBetweenNodes } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { seconds } from "./story.ts";

/** The part of the additions that must have a `cas` of their own before a missing retry is suspected. */
const OWN_CAS = 0.9;

/** What a node did with a key of a service. */
interface KeyRequest {
  src: string;
  dest: string;
  sentUs: number;
  body: Readonly<Record<string, unknown>>;
}

/**
 * Returns a probable reason for a wrong sum.
 *
 * @param result The result of a test with a counter.
 */
export function hintOnSum(result: TestResult): string | undefined {
  const requests = keyRequests(result);
  return isolated(result) ??
    ignoredConflict(result, requests) ??
    forgottenValue(result, requests) ??
    overwrittenKey(requests);
}

/**
 * Returns a hint on nodes that write the same key without `cas`.
 *
 * @param result The result of a test.
 */
export function hintOnOverwriting(result: TestResult): string | undefined {
  return overwrittenKey(keyRequests(result));
}

/**
 * Returns a hint on a node that answered a last read after it had only read from `seq-kv`.
 *
 * @param result The result of a test.
 */
export function oldValue(result: TestResult): string | undefined {
  const { outcome, history, messages, findings } = result;
  const toService = messages.filter(({ dest }) => dest === "seq-kv");
  if (toService.length === 0) return undefined;
  const isValid = outcome === "valid";
  const isSuspect = ({ node }: HistoryEntry) =>
    isValid ||
    findings.some(({ text }) => text.startsWith(`${node}'s final read `));
  const reader = history.find((entry) => {
    const { f, final, status, node, invokedAt, completedAt } = entry;
    if (f !== "read" || !final || status !== "ok" || !isSuspect(entry)) {
      return false;
    }
    const types = toService.filter(({ src, sentUs }) =>
      src === node && invokedAt <= sentUs / 1000 && sentUs / 1000 <= completedAt
    ).map(({ line }) => JSON.parse(line).body.type);
    return types.length > 0 && types.every((type) => type === "read");
  });
  return reader &&
    `${reader.node}'s last read took its value from seq-kv, which may return an old one${
      isValid ? ", so the next test may fail" : ""
    }: write a new value before reading`;
}

function keyRequests({ messages }: TestResult): KeyRequest[] {
  return messages.filter(({ dest }) => dest.endsWith("-kv"))
    .map(({ src, dest, sentUs, line }) => ({
      src,
      dest,
      sentUs,
      body: JSON.parse(line).body,
    }));
}

/** Nodes that don't share their values, or share them where they get lost. */
function isolated({ messages }: TestResult): string | undefined {
  const shared = messages.filter(isBetweenNodes);
  if (shared.length === 0) {
    return "the nodes sent no messages, so each counts for itself: keep the sum in seq-kv";
  }
  return shared.some(({ dest }) => dest === "lww-kv")
    ? "lww-kv may lose a write if another one happens at the same time: use seq-kv"
    : undefined;
}

/** A node that acknowledged additions although their `cas` had failed. */
function ignoredConflict(
  { history, messages }: TestResult,
  requests: readonly KeyRequest[],
): string | undefined {
  const failed = new Map<string, number>();
  for (const { src, dest, line } of messages) {
    if (!src.endsWith("-kv") || !line.includes('"error"')) continue;
    const { code } = JSON.parse(line).body;
    if (code !== ErrorCode.preconditionFailed) continue;
    failed.set(dest, 1 + (failed.get(dest) ?? 0));
  }
  for (const [node, failures] of failed) {
    const added = history.filter((entry) =>
      entry.f === "add" && entry.status === "ok" && entry.node === node
    ).length;
    const sent = requests.filter(({ src, body }) =>
      src === node && body["type"] === "cas"
    ).length;
    if (sent >= OWN_CAS * added && sent - failures < added) {
      return `${node} acknowledged additions although their cas had failed with error ${ErrorCode.preconditionFailed}: read the value again, and repeat the cas`;
    }
  }
  return undefined;
}

/** A node that was killed, and then replaced its value by a smaller one. */
function forgottenValue(
  { causedFaults }: TestResult,
  requests: readonly KeyRequest[],
): string | undefined {
  for (const { kind, nodes, fromUs } of causedFaults) {
    for (const node of kind === "kill" ? nodes : []) {
      const writes = requests.filter(({ src, body }) =>
        src === node && body["type"] === "write"
      );
      const before = writes.findLast(({ sentUs }) => sentUs <= fromUs);
      const after = writes.find(({ sentUs, body }) =>
        sentUs > fromUs && body["key"] === before?.body["key"]
      );
      if (Number(after?.body["value"]) < Number(before?.body["value"])) {
        return `${node} was killed at ${
          seconds(fromUs)
        } s, and then replaced its value of the key ${
          JSON.stringify(before!.body["key"])
        } by a smaller one: read the key after a restart`;
      }
    }
  }
  return undefined;
}

/** Nodes that write the same key of a service, and don't use compare-and-set. */
function overwrittenKey(requests: readonly KeyRequest[]): string | undefined {
  const writers = new Map<string, Set<string>>();
  for (const { src, body: { type, key } } of requests) {
    if (type !== "write") continue;
    const name = JSON.stringify(key);
    writers.set(name, (writers.get(name) ?? new Set()).add(src));
  }
  for (const [key, nodes] of writers) {
    if (nodes.size < 2) continue;
    return `${
      listed([...nodes].sort())
    } write the key ${key} without cas, so one can overwrite the other's change: use cas, or a key for each node`;
  }
  return undefined;
}
