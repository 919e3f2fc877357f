/** Facts about a node that only the whole run shows. They claim no cause. */
import { findMissingAddition } from "../../testing/explain/detectors/missing_value.ts";
import { mark } from "../../testing/explain/causes/marks.ts";
import {
  explainMissingReply,
  findUnansweredRequest,
} from "../../testing/explain/detectors/missing_reply.ts";
import { isSentDuring } from "../../testing/explain/messages/timing.ts";
import { formatType } from "../../testing/explain/phrases.ts";
import type { Mark } from "../../testing/explain/pointers.ts";
import { type Case, isProven } from "./case.ts";
import type { Note } from "./words/note.ts";

export function nodeNotes(run: Case): Note[] {
  // After a crash or wrong output, a missing message proves nothing.
  if (run.isTruncated || !run.main || run.operations.length === 0) return [];
  const facts = [
    ["never-sent", neverSent(run)],
    ["never-answered", isProven(run.main) ? undefined : neverAnswered(run)],
  ] as const;
  return facts.flatMap(([kind, text]) =>
    text ? { label: "Seen", kind, text } : []
  );
}

/** Finds a node that has told nobody about an operation which another node contradicts. */
function neverSent(run: Case): string | undefined {
  const { table, problem, operations: [failed, other] } = run;
  const node = (findMissingAddition(run) ?? other)?.node;
  const needsMessage = node && node !== failed?.node &&
    failed?.status === "ok" && problem.check !== "unique-ids";
  return needsMessage && !table.internal.some(({ src }) => src === node)
    ? `${node} sent nothing to any node or service during the whole run.`
    : undefined;
}

function neverAnswered({ table, operations }: Case): string | undefined {
  const request = table.requestOf(operations[0]!);
  if (request === undefined) return undefined;
  const got = table.messages.filter((one) =>
    one.dest === request.dest && one.arrivals > 0 && table.operationOf(one)
  );
  const alike = got.filter(({ body }) => body.type === request.body.type);
  const goesOn = got.some(({ m, reply }) => m > request.m && reply);
  const all = `${alike.length} ${formatType(request)} requests`;
  return goesOn && alike.length > 1 && !alike.some(({ reply }) => reply)
    ? `${request.dest} answered other requests, but none of its ${all}.`
    : undefined;
}

/** Marks the call that followed an unanswered request, and the last one that failed while its client waited. */
export function waitingMarks(run: Case): Mark[] {
  const { table, main, operations: [entry] } = run;
  if (run.problem.kind === "no-set-up") return setUpMarks(run);
  if (!entry?.unanswered || !main || isProven(main)) return [];
  const step = explainMissingReply(run)?.messages[1];
  const refused = table.internal.findLast((call) =>
    isSentDuring(call, entry) && call.sentMs < entry.completedAt &&
    table.errorOf(call)
  );
  const isStuckAtStep = step && (!step.reply || table.errorOf(step));
  const calls = isStuckAtStep ? [step] : [refused, step];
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
