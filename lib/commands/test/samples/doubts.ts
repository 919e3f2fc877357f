/**
 * Finds the lines of a sample that may not be what the exercise means. A sample
 * with such a line can still pass. If it fails, the verdict names the line.
 */
import type { Difference } from "../../../tools/runner/samples/difference.ts";
import { readMessage } from "../../../tools/runner/samples/messages.ts";
import { WILDCARD } from "../../../tools/runner/samples/wildcards.ts";
import {
  describeCharacter,
  oddCharacters,
  type OddKind,
} from "../../../tools/util/characters.ts";
import { describeJsonError } from "../../shared/copied/json_words.ts";
import {
  type JsonError,
  scanWholeJson,
} from "../../shared/copied/scan_json.ts";
import {
  isBlank,
  isButton,
  isJson,
  isMessage,
  type Line,
  placeOf,
} from "./lines.ts";

/** The way in which a line looks wrong. {@linkcode describeDoubt} has the words for each kind. */
type Flaw =
  | { kind: "broken-json"; error: JsonError }
  | { kind: "text-among-messages" }
  | { kind: "odd-character"; character: string }
  | { kind: "button" }
  | { kind: "stray-reply" }
  | { kind: "outside-sample" }
  | { kind: "pattern" };

/** A line, and its position in the sample. */
interface Place {
  line: Line;
  /** The line's number in the expected output, counted from 1. Lines of the input have none. */
  outputLine?: number;
}

/** A line of a sample that looks wrong. */
export interface Doubt extends Place {
  flaw: Flaw;
  /** Whether the file is more likely at fault than the program. The sample then gets no verdict. */
  blamesFile: boolean;
}

/** Matches a message, even after a line number, a bullet or other markup. */
const LIKE_MESSAGE = /^[^\p{L}{]*\{.*\b(src|body|type)\b/u;

/**
 * Finds the signs that a sample itself is wrong, for example after copying.
 *
 * @param repairs The kinds of character that were repaired in the sample. They
 * may have changed its strings, too.
 * @param onBrokenLine Gets each doubt about syntax as soon as it is found.
 */
export function findDoubts(
  input: readonly Line[],
  expected: readonly Line[],
  repairs: ReadonlySet<OddKind>,
  onBrokenLine: (doubt: Doubt) => void,
): Doubt[] {
  const inputPlaces = input.map((line) => ({ line }));
  const outputPlaces = expected.map((line, index) => ({
    line,
    outputLine: index + 1,
  }));
  return [
    ...findDamage(outputPlaces, repairs, onBrokenLine),
    ...findDamage(inputPlaces, repairs, onBrokenLine),
    ...findStrayReplies(input, outputPlaces),
    ...findWildcards(outputPlaces),
  ];
}

/** Finds the lines with wrong syntax or odd characters. */
function findDamage(
  places: readonly Place[],
  repairs: ReadonlySet<OddKind>,
  onBrokenLine: (doubt: Doubt) => void,
): Doubt[] {
  const hasMessages = places.some(({ line }) => isMessage(line.text));
  const doubts: Doubt[] = [];
  for (const place of places) {
    const { text } = place.line;
    const syntaxFlaw = findSyntaxFlaw(text, hasMessages);
    if (syntaxFlaw) {
      // The file gets the blame, since no known exercise has bad syntax on purpose.
      const doubt = { ...place, flaw: syntaxFlaw, blamesFile: true };
      onBrokenLine(doubt);
      doubts.push(doubt);
    }
    for (const { character, kind } of oddCharacters(text)) {
      const blamesFile = isLikelyDamage(kind, text, repairs);
      const flaw = { kind: "odd-character", character } as const;
      doubts.push({ ...place, flaw, blamesFile });
    }
  }
  return doubts;
}

/** Whether an odd character in a line probably comes from copying. */
function isLikelyDamage(
  kind: OddKind,
  line: string,
  repairs: ReadonlySet<OddKind>,
): boolean {
  if (kind === "undecodable" || repairs.has(kind)) return true;
  // In JSON, copying would also have left odd spaces between the values, and those
  // would be among the repairs. Plain text has no such sign, so suspect the copy.
  return kind !== "quote" && !isJson(line);
}

/** Finds the replies to requests that the input lacks, as after an incomplete copy. */
function findStrayReplies(
  input: readonly Line[],
  places: readonly Place[],
): Doubt[] {
  const fieldOf = ({ text }: Line, name: string) =>
    readMessage(text)?.body[name];
  const ids = new Set(input.map((line) => fieldOf(line, "msg_id")));
  const flaw = { kind: "stray-reply" } as const;
  return places.filter(({ line }) => {
    const id = fieldOf(line, "in_reply_to");
    return id !== undefined && id !== null && !ids.has(id);
  }).map((place) => ({ ...place, flaw, blamesFile: true }));
}

function findWildcards(places: readonly Place[]): Doubt[] {
  const flaw = { kind: "pattern" } as const;
  return places.filter(({ line }) => line.text.includes(WILDCARD))
    .map((place) => ({ ...place, flaw, blamesFile: false }));
}

/**
 * Returns the flaw of a line that should be a message, but isn't one.
 *
 * @param hasMessages Whether any line of the same input or output is a message.
 */
function findSyntaxFlaw(text: string, hasMessages: boolean): Flaw | undefined {
  if (isButton(text)) return { kind: "button" };
  if (!LIKE_MESSAGE.test(text)) {
    const isStray = hasMessages && !isJson(text);
    return isStray ? { kind: "text-among-messages" } : undefined;
  }
  const { error } = scanWholeJson(text);
  return error ? { kind: "broken-json", error } : undefined;
}

/** Returns a doubt if a line is not JSON. */
export function doubtAboutJson(line: Line): Doubt | undefined {
  const { error } = scanWholeJson(line.text);
  if (!error) return undefined;
  return { line, flaw: { kind: "broken-json", error }, blamesFile: true };
}

/** Returns a doubt if a line after a sample is a whole message. A page's footer may have separated it from its sample. */
export function doubtAfterSample(line: Line): Doubt | undefined {
  const isWhole = LIKE_MESSAGE.test(line.text) && /\bdest\b/.test(line.text);
  if (!isWhole) return undefined;
  return { line, flaw: { kind: "outside-sample" }, blamesFile: true };
}

/**
 * Returns the doubt that may explain the difference between a program's output and the
 * expected one. If there is no difference, it returns a doubt about a line in which Gyre
 * may have missed a request or a reply.
 */
export function relevantDoubt(
  doubts: readonly Doubt[],
  difference: Difference | undefined,
): Doubt | undefined {
  const isOutsideOutput = ({ outputLine }: Doubt) => outputLine === undefined;
  if (difference === undefined) {
    return doubts.filter(isOutsideOutput).find(({ flaw }) =>
      flaw.kind !== "odd-character"
    );
  }
  const mayCauseDifference = (doubt: Doubt) =>
    isOutsideOutput(doubt) || doubt.outputLine === difference.line;
  return doubts.find(({ blamesFile }) => blamesFile) ??
    doubts.find(mayCauseDifference);
}

/** Returns the doubt that may explain a crash: a damaged line that was piped in. */
export function doubtAboutInput(doubts: readonly Doubt[]): Doubt | undefined {
  return doubts.find(({ outputLine, flaw, blamesFile }) =>
    blamesFile && outputLine === undefined && flaw.kind !== "outside-sample"
  );
}

/** Describes a doubt, starting with its file and line. */
export function describeDoubt({ flaw, line }: Doubt): string {
  const place = placeOf(line);
  switch (flaw.kind) {
    case "broken-json": {
      const problem = describeJsonError(line.text, flaw.error);
      return `${place} is not JSON: ${problem}`;
    }
    case "text-among-messages": {
      const content = isBlank(line.text) ? "empty" : "text";
      return `${place} is ${content}, but the other lines are messages`;
    }
    case "odd-character":
      return `${place} has ${describeCharacter(flaw.character)}`;
    case "button":
      return `${place} looks like the label of a button`;
    case "outside-sample":
      return `${place} has a message that belongs to no sample`;
    case "stray-reply":
      return `${place} replies to a msg_id that is not in the input`;
    case "pattern":
      return `${place} has ".*", which matches any text inside a JSON string. Gyre compares all else as it is`;
  }
}
