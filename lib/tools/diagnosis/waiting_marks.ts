/**
 * Marks the calls that a node made while a client waited in vain for its reply.
 * A call is a node's request to a peer or a service.
 */
import { mark } from "../../testing/causes/rules/marks.ts";
import {
  explainMissingReply,
  findUnansweredRequest,
} from "../../testing/causes/detectors/missing_reply.ts";
import { createServingTest } from "../../testing/causes/messages/serving.ts";
import type { Mark } from "../../testing/causes/pointers.ts";
import { type Case, isProven } from "./case.ts";

/**
 * Marks the calls that may explain why a client got no reply: the last call of
 * the chain that its request started. If that call succeeded, it also marks the
 * last call that failed while the client waited.
 */
export function waitingMarks(run: Case): Mark[] {
  const { table, main, operations: [failed] } = run;
  if (run.problem.kind === "no-set-up") return setUpMarks(run);
  const request = failed?.unanswered ? table.requestOf(failed) : undefined;
  if (request === undefined) return [];
  // A proven cause and a cycle of locks have their own marks. Without any main
  // cause, as after a crash, the calls prove nothing.
  if (!main || isProven(main) || run.trail.lockCycle) return [];
  const [_request, chainEnd] = explainMissingReply(run)?.messages ?? [];
  const mayServe = createServingTest(request, table);
  const failedCall = table.internal.findLast((call) =>
    table.errorOf(call) && mayServe(call)
  );
  const isStuckAtChainEnd = chainEnd &&
    (!chainEnd.reply || table.errorOf(chainEnd));
  const calls = isStuckAtChainEnd ? [chainEnd] : [failedCall, chainEnd];
  return calls.flatMap((call) => mark(call, "last"));
}

/** Marks an unanswered request of the set-up, and the last call that its node made instead of replying. */
function setUpMarks(run: Case): Mark[] {
  const request = findUnansweredRequest(run);
  if (!request || request.reply !== undefined) return [];
  const last = run.table.internal.findLast(({ m, src }) =>
    src === request.dest && m > request.m
  );
  return last ? [...mark(request, "context"), ...mark(last, "last")] : [];
}
