/** Orders the steps of a failure whose code is worth reading. */
import { isRefused } from "../../testing/checkers/final_errors.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import {
  isBetweenNodes,
  isClient,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import {
  contains,
  dataOf,
  isCollection,
} from "../../testing/explain/messages/relevance.ts";
import { lookUpOperations } from "../../testing/explain/messages/subject.ts";
import type { Mark, Role } from "../../testing/explain/pointers.ts";
import { groupBy } from "../../util/group_by.ts";
import type { Failed } from "../diagnosis/examine.ts";
import { findUnansweredRequest } from "../../testing/explain/detectors/missing_reply.ts";
import { isSentDuring } from "../../testing/explain/messages/timing.ts";

type Verb = "sent" | "handled" | "could-send";

/**
 * The code that has sent or handled a message, that could have passed it on but
 * never sent anything, that runs in the background, or that reads the input.
 */
export type Lead =
  | { verb: Verb; message: TracedMessage }
  | "background"
  | "loop";

/** The operations that write what another one reads, by the name of that one. */
const WRITERS: Readonly<Record<string, string>> = {
  read: "add",
  poll: "send",
  committed: "commit",
};

export function leadsOf(run: Failed): Lead[] {
  const { table, history, marks, involved, owners } = run;
  const { contrast } = run.problems;
  const handling = (entry: HistoryEntry | undefined) =>
    leadTo("handled", entry && table.requestOf(entry));
  const wrong = lookUpOperations(
    history,
    contrast?.found.map(({ operation }) => operation),
  );
  const failed = wrong.length > 0 ? wrong : involved.slice(0, 1);
  const writers = failed.flatMap(({ f }) =>
    handling(history.find((one) => one.f === WRITERS[f]))
  );
  const readers = failed.flatMap(handling);
  // A node may refuse a request before its handler gets it.
  const refusals = failed.filter(isRefused).flatMap((entry) =>
    leadTo("sent", table.replyTo(entry))
  );
  const isRelayed = failed.some((entry) => repeatsInput(entry, run));
  const leadsFor = (mark: Mark) => ofMark(mark, run);
  const withRoles = (...roles: Role[]) =>
    marks.filter(({ role }) => roles.includes(role));
  // The code that has made the last try is the one that gave up.
  const lost = withRoles("lost", "missed").sort((a, b) => b.m - a.m);
  const blamed = [...withRoles("access"), ...lost, ...withRoles("carrier")];
  // A request of the set-up is no operation.
  const unanswered = leadTo("handled", findUnansweredRequest(run));
  // The messages prove a wrong use of a store, so no other code matters.
  if (blamed[0]?.role === "access") {
    const access = table.at(blamed[0].m)!;
    const served = owners.get(access) ??
      [...involved, ...history].find((entry) => isSentDuring(access, entry));
    return [...blamed.flatMap(leadsFor), ...handling(served)];
  }
  const sentNothing = run.notes.some(({ kind }) => kind === "never-sent");
  const couldSend = (sentNothing ? failed : []).flatMap((entry) =>
    leadTo("could-send", table.requestOf(entry))
  );
  const reapers: Lead[] = run.problem.check === "callbacks"
    ? ["background"]
    : [];
  return [
    ...unanswered,
    ...reapers,
    ...blamed.flatMap(leadsFor),
    ...isRelayed ? [...writers, ...replication(run)] : [],
    ...refusals,
    ...readers,
    ...marks.flatMap(leadsFor),
    ...unanswered.length > 0
      ? ["loop" as const]
      : [...writers, ...couldSend, ...replication(run)],
  ];
}

function leadTo(
  verb: Verb,
  message: TracedMessage | undefined,
): Lead[] {
  return message ? [{ verb, message }] : [];
}

function ofMark({ m, labels }: Mark, { table }: Failed): Lead[] {
  const message = table.at(m)!;
  const sent = leadTo("sent", message);
  const isHandled = message.arrivals > 0 &&
    (isBetweenNodes(message) || isClient(message.src));
  const handled = isHandled ? leadTo("handled", message) : [];
  return labels.some(({ kind }) => kind === "gets-value")
    ? handled
    : [...sent, ...handled];
}

/** Returns the code that spreads a write: that of each type between nodes, and the set-up, which names the peers. */
function replication(
  { table, symptoms, operations: [first], result: { setUp = [] } }: Failed,
): Lead[] {
  const byType = groupBy(
    table.internal.filter(isBetweenNodes),
    ({ body }) => body.type,
  );
  const exchanges = [...byType.values()].flatMap(([message]) => [
    ...leadTo("sent", message),
    ...leadTo("handled", message),
  ]);
  if (!symptoms.isOmission || first?.status !== "ok") return exchanges;
  const requests = table.messages.slice(0, setUp.length).filter((
    { src, dest },
  ) => isClient(src) && dest === first.node);
  return [
    ...exchanges,
    "background",
    ...requests.reverse().flatMap((one) => leadTo("handled", one)),
  ];
}

/** Whether a reply agrees with what stores and peers gave its node, as far as the wrong value goes. */
function repeatsInput(
  entry: HistoryEntry,
  { table, problem, marks }: Failed,
): boolean {
  const { kind, check, values: [value] = [] } = problem;
  const reply = table.replyTo(entry);
  if (entry.status !== "ok" || !reply || kind === "wrong-order") return false;
  if (check === "set") {
    return !marks.some(({ labels }) =>
      labels.some(({ kind }) => kind === "gets-value")
    );
  }
  const inputs = table.internal
    .filter(({ m, dest }) =>
      reply.request! < m && m < reply.m && dest === entry.node
    )
    .map(({ body }) => dataOf(body));
  const sum = inputs.reduce((sum, { value = 0 }) => sum + Number(value), 0);
  if (kind === "missing-values") {
    return inputs.some((data) => Object.values(data).some(isCollection)) &&
      !contains(inputs, value);
  }
  return inputs.length > 0 &&
    (contains(inputs, value) || kind === "wrong-sum" && sum === value);
}
