/** Finds a type of call that a service has refused in all or nearly all cases. */
import { toStoreKey } from "../../testing/causes/detectors/stores/accesses.ts";
import { mark } from "../../testing/causes/rules/marks.ts";
import type { TracedMessage } from "../../testing/causes/messages/message.ts";
import { guessKeyName } from "../../testing/causes/messages/relevance.ts";
import { isSentWhileServing } from "../../testing/causes/messages/serving.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import {
  describeErrorReply,
  formatType,
} from "../../testing/causes/phrases.ts";
import type { Mark } from "../../testing/causes/pointers.ts";
import { formatThousands } from "../util/format_thousands.ts";
import { groupBy } from "../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../util/non_empty.ts";
import { shorten } from "../../testing/util/shorten.ts";
import { classifyCall } from "./trail/calls.ts";
import type { Note } from "./words/note.ts";

/** Correct nodes get errors, too. So only many calls with this share of errors are news. */
const NEARLY_ALL = { share: 0.9, calls: 10 };
/** The text of a conflict repeats whole values, so it may be long. */
const MAX_ERROR_LENGTH = 80;

/** The calls of one type to one service, of which nearly all got an error. */
export interface Refusals {
  /** The number of calls that the service has answered. */
  answered: number;
  refused: number;
  /** A refused call, and its error. */
  example: TracedMessage;
  error: TracedMessage;
}

/** Returns the refusals of one type of call. Writes come first, because reads find nothing without them. */
export function findRefusals(subject: Subject): Refusals | undefined {
  const { table, isTruncated } = subject;
  if (isTruncated) return undefined;
  const calls = table.internal.filter(({ dest }) =>
    table.roleOf(dest) === "service"
  );
  const answered = calls.filter(({ reply }) => reply !== undefined);
  const byType = groupBy(answered, ({ dest, body }) => `${dest} ${body.type}`);
  const found = [...byType.values()]
    .filter((group) =>
      areNearlyAllRefused(group, table) || storesNothing(group[0], calls, table)
    )
    .flatMap((group) => summarize(group, subject) ?? []);
  return found.find(({ example }) => isWrite(example)) ?? found[0];
}

function isWrite(call: TracedMessage): boolean {
  return classifyCall(call) === "write";
}

/**
 * Whether nearly all calls were refused for good. A refusal is routine if a later
 * call for its key succeeds: a lock was busy, or an entry didn't exist yet.
 */
function areNearlyAllRefused(
  calls: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  const refusedForGood = [...groupBy(calls, toStoreKey).values()].flatMap(
    (ofOneKey) =>
      ofOneKey.slice(
        ofOneKey.findLastIndex((call) => !table.errorOf(call)) + 1,
      ),
  );
  return refusedForGood.length >= NEARLY_ALL.calls &&
    refusedForGood.length >= NEARLY_ALL.share * calls.length;
}

/**
 * Whether a call is a write to a store that has refused all writes, however few.
 * A node that serves registers may only pass on a client's `cas` that must fail.
 */
function storesNothing(
  call: TracedMessage,
  allCalls: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  return isWrite(call) && table.dataKind !== "registers" &&
    allCalls.filter((other) => other.dest === call.dest && isWrite(other))
      .every((write) => table.errorOf(write));
}

/** Counts the refusals, and picks an example with the most frequent error. */
function summarize(
  calls: NonEmpty<TracedMessage>,
  subject: Subject,
): Refusals | undefined {
  const { table } = subject;
  const refused = calls.filter((call) => table.errorOf(call));
  const byCode = groupBy(refused, (call) => table.errorOf(call)?.["code"]);
  const [usual] = [...byCode.values()].sort((a, b) => b.length - a.length);
  if (usual === undefined) return undefined;
  const example = pickExample(usual, subject);
  const error = table.firstReplyTo(example);
  return error &&
    { answered: calls.length, refused: refused.length, example, error };
}

/**
 * Prefers the calls of the failed operation's node, and among them those that it
 * sent for the problem's key during that operation.
 */
function pickExample(
  calls: NonEmpty<TracedMessage>,
  { table, problem, operations: [failed] }: Subject,
): TracedMessage {
  const key = problem.keys?.[0];
  const own = calls.filter(({ src }) => src === failed?.node);
  const related = own.find((call) =>
    failed && isSentWhileServing(call, failed, table) &&
    (key === undefined || guessKeyName(call) === `${key}`)
  );
  // A first call may fail in any program, so the last one is the better example.
  return related ?? own.at(-1) ?? lastItem(calls);
}

/** Marks the example of some refusals. */
export function refusalMarks(refusals: Refusals | undefined): Mark[] {
  if (refusals === undefined) return [];
  const { example, refused } = refusals;
  const text = refused === 1
    ? "refused"
    : `one of ${formatThousands(refused)} refused calls`;
  return mark(example, classifyCall(example), {
    label: { kind: "refused-call", text },
  });
}

/** Counts the refusals, and names the error of their example. */
export function refusalNotes(refusals: Refusals | undefined): Note[] {
  if (refusals === undefined) return [];
  const { answered, refused, example, error } = refusals;
  const type = formatType(example);
  const share = refused === answered ? "all" : `${formatThousands(refused)} of`;
  const calls = answered === 1
    ? `the only ${type} call,`
    : `${share} ${formatThousands(answered)} ${type} calls, for example`;
  const reason = shorten(describeErrorReply(error), MAX_ERROR_LENGTH);
  const text = `${example.dest} refused ${calls} with ${reason}.`;
  return [{ label: "Seen", kind: "refused-calls", text }];
}
