/**
 * Compares a program's output with a sample: a fixed input with its expected
 * lines. Samples leave out replies that vary. So if a request has no reply
 * among the expected lines, those lines are only the start of the output.
 */
import type { Sample } from "../../../testing/maelstrom/built_in.ts";
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { isSameList } from "../../../util/is_same_list.ts";
import { type Difference, firstDifference } from "./difference.ts";
import {
  findReplies,
  readMessage,
  type Request,
  requestsIn,
} from "./messages.ts";
import { fillWildcards } from "./wildcards.ts";

/**
 * A library answers with these errors if a handler is missing or has thrown.
 * Another error may be the right reply.
 */
const UNHANDLED_CODES: readonly number[] = [
  ErrorCode.notSupported,
  ErrorCode.crash,
];

/**
 * The result of a comparison. Its lists are empty if there is a difference.
 * Users' scripts read these fields in `--json`.
 */
export interface Comparison {
  difference: Difference | undefined;
  /** The messages after the expected lines. */
  uncompared: readonly string[];
  /** The requests whose reply is neither in the sample nor in the output. */
  unanswered: readonly Request[];
  /**
   * The requests whose reply is not in the sample, and is an error of
   * {@linkcode UNHANDLED_CODES}.
   */
  unhandled: readonly (Request & { code: number })[];
  /** Whether the output has passed only because ".*" matches any text. */
  usesWildcard?: true;
}

/**
 * Compares the printed lines with a sample.
 *
 * Promise: A program prints a sample's expected lines, in their order, before
 * it exits.
 * Source: docs/solutions/callback-exercise.md#samples
 */
export function compare(sample: Sample, lines: readonly string[]): Comparison {
  const expected = fillWildcards(sample.expected, lines);
  const requests = requestsIn(sample.input);
  const listed = findReplies(requests, expected);
  const unlisted = requests.filter((request) => !listed.has(request));
  const isPartial = unlisted.length > 0;

  const difference = findDifference(expected, lines, isPartial);
  if (difference) {
    // Find out whether the lines differ only in their `msg_id`.
    const differenceWithoutIds = findDifference(
      expected.map(withoutId),
      lines.map(withoutId),
      isPartial,
    );
    if (!differenceWithoutIds) difference.isOnlyMsgId = true;
    return { difference, uncompared: [], unanswered: [], unhandled: [] };
  }

  const comparison = checkRest(unlisted, expected, lines);
  if (!isSameList(expected, sample.expected)) comparison.usesWildcard = true;
  return comparison;
}

/**
 * Checks the output after the expected lines.
 *
 * @param unlisted The requests that have no reply among the expected lines.
 */
function checkRest(
  unlisted: readonly Request[],
  expected: readonly string[],
  lines: readonly string[],
): Comparison {
  const uncompared = lines.slice(expected.length);
  const replies = findReplies(unlisted, uncompared);
  // An exercise may answer with text, and Gyre can't tell which request that is
  // for.
  const hasText = expected.some((line) => !readMessage(line));
  const unanswered = hasText
    ? []
    : unlisted.filter((request) => !replies.has(request));
  const unhandled = [...replies].flatMap(([request, { body }]) => {
    if (body["type"] !== "error") return [];
    const code = UNHANDLED_CODES.find((known) => known === body["code"]);
    return code === undefined ? [] : { ...request, code };
  });
  return { difference: undefined, uncompared, unanswered, unhandled };
}

/**
 * Finds the first wrong line.
 *
 * @param isPartial Whether further messages may follow the expected lines.
 */
function findDifference(
  expected: readonly string[],
  lines: readonly string[],
  isPartial: boolean,
): Difference | undefined {
  if (!isPartial) return firstDifference(expected, lines);
  const inStart = firstDifference(expected, lines.slice(0, expected.length));
  return inStart ?? findTextInRest(expected, lines);
}

/** Finds the first line after the expected ones that is not a message. */
function findTextInRest(
  expected: readonly string[],
  lines: readonly string[],
): Difference | undefined {
  // A body without an envelope counts as a message only if the expected lines
  // have one too.
  const allowsBodies = expected.some((line) => !readMessage(line)?.envelope);
  const isMessage = (line: string) => {
    const message = readMessage(line);
    if (message === undefined) return false;
    return allowsBodies || message.envelope !== undefined;
  };
  const index = lines.findIndex((line, i) =>
    i >= expected.length && !isMessage(line)
  );
  if (index === -1) return undefined;
  const found = lines[index];
  return { line: index + 1, expected: undefined, found, allowsMessages: true };
}

function withoutId(line: string): string {
  const message = readMessage(line);
  if (message === undefined) return line;
  const { envelope, body: { msg_id: _, ...body } } = message;
  return canonical(envelope ? { ...envelope, body } : body);
}
