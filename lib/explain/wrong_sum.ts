/** Explains a wrong sum of nodes that use no store. */
import type { PlainCause } from "./cause.ts";
import type { Subject } from "./subject.ts";
import { isClient, isInternal } from "./traffic.ts";

/** Returns the fault of the network that fits the direction of the error. */
export function wrongSum(
  { problem, operations: [read], history, traffic, isTruncated }: Subject,
): PlainCause | undefined {
  if (problem.check !== "counter" || typeof read?.result !== "number") {
    return undefined;
  }
  const { node, invokedAt: atMs } = read;
  const common = { node, atMs, messages: [] };
  const sent = traffic.messages.filter(isInternal);
  const adds = history.filter(({ f }) => f === "add");
  if (
    sent.length === 0 && !isTruncated && adds.some((add) => add.node !== node)
  ) {
    return { ...common, kind: "no-messages" };
  }
  const [result, expected] = problem.values as [number, number];
  const mayShrink = adds.some(({ value }) => value as number < 0);
  const twice = traffic.messages.find(({ arrivals, dest, body }) =>
    arrivals > 1 && !isClient(dest) && body.in_reply_to == null &&
    body.type !== "read"
  );
  if (twice && (mayShrink || result > expected)) {
    return {
      kind: "delivered-twice",
      node: twice.dest,
      atMs: twice.arrivedMs,
      messages: [twice],
    };
  }
  if (sent.length === 0 || sent.some(({ dest }) => dest.endsWith("-kv"))) {
    return undefined;
  }
  const finals = history.filter(({ final, status }) =>
    final && status === "ok"
  );
  if (finals.length > 1 && finals.every((one) => one.result === result)) {
    return { ...common, kind: "same-wrong-sum", operations: finals };
  }
  const lost = sent.filter(({ arrivals, lost, dest }) =>
    dest === node && lost !== undefined && arrivals === 0
  );
  if (lost.length === 0 || !mayShrink && result > expected) return undefined;
  return {
    node,
    kind: "messages-lost",
    atMs: lost[0]!.sentMs,
    messages: lost.slice(0, 1),
    count: lost.length,
  };
}
