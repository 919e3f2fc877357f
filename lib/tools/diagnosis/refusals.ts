/** Finds a type of call that a service has refused in all or nearly all cases. */
import { mark } from "../../testing/causes/rules/marks.ts";
import type { TracedMessage } from "../../testing/causes/messages/message.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import {
  describeErrorReply,
  formatType,
} from "../../testing/causes/phrases.ts";
import type { Mark } from "../../testing/causes/pointers.ts";
import { formatThousands } from "../../util/format_thousands.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import { shorten } from "../../util/shorten.ts";
import { messageAt } from "./message_at.ts";
import { classifyCall } from "./trail/calls.ts";
import type { Note } from "./words/note.ts";

/**
 * Correct nodes get errors, too: the first read of each key finds nothing, and a
 * contested `cas` fails. So only many calls with this share of errors are news.
 */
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

/** Returns the refusals of the type of call that has the most. */
export function findRefusals(subject: Subject): Refusals | undefined {
  const { table, isTruncated } = subject;
  if (isTruncated) return undefined;
  const calls = table.internal.filter(({ dest, reply }) =>
    table.roleOf(dest) === "service" && reply !== undefined
  );
  const byType = groupBy(calls, ({ dest, body }) => `${dest} ${body.type}`);
  return [...byType.values()]
    .flatMap((group) => summarize(group, subject) ?? [])
    .sort((a, b) => b.refused - a.refused)[0];
}

function summarize(
  calls: readonly TracedMessage[],
  { table, operations: [failed] }: Subject,
): Refusals | undefined {
  const refused = calls.filter((call) => table.errorOf(call));
  const isNews = refused.length >= NEARLY_ALL.calls &&
    refused.length >= NEARLY_ALL.share * calls.length;
  if (!isNews || !isNonEmpty(refused)) return undefined;
  const usual = withCommonestError(refused, table);
  // A first call may fail in any program, so the last one is the better example.
  const example = usual.findLast(({ src }) => src === failed?.node) ??
    usual.at(-1) ?? lastItem(refused);
  const error = messageAt(table, example.reply ?? example.m);
  return { answered: calls.length, refused: refused.length, example, error };
}

function withCommonestError(
  refused: readonly TracedMessage[],
  table: MessageTable,
): readonly TracedMessage[] {
  const byCode = groupBy(refused, (call) => table.errorOf(call)?.["code"]);
  return [...byCode.values()].sort((a, b) => b.length - a.length)[0] ?? [];
}

/** Marks the example of some refusals. */
export function refusalMarks(refusals: Refusals | undefined): Mark[] {
  if (refusals === undefined) return [];
  const { example, refused } = refusals;
  const text = `one of ${formatThousands(refused)} refused calls`;
  return mark(example, classifyCall(example), {
    label: { kind: "refused-call", text },
  });
}

/** Counts the refusals, and names the error of their example. */
export function refusalNotes(refusals: Refusals | undefined): Note[] {
  if (refusals === undefined) return [];
  const { answered, refused, example, error } = refusals;
  const share = refused === answered ? "all" : `${formatThousands(refused)} of`;
  const calls = `${formatThousands(answered)} ${formatType(example)} calls`;
  const reason = shorten(describeErrorReply(error), MAX_ERROR_LENGTH);
  const text =
    `${example.dest} refused ${share} ${calls}, for example with ${reason}.`;
  return [{ label: "Seen", kind: "refused-calls", text }];
}
