/**
 * Recognizes when a replayed node repeats a line of stdout that made the stored
 * run fail, such as invalid JSON or a second reply to one request. Ids and
 * other numbers may differ between the two runs, so lines are compared without
 * them.
 */
import { stringifyExact } from "../../util/exact_json.ts";
import { MAX_SHOWN } from "../runner/network.ts";
import { parseLine } from "../runner/parse_line.ts";
import type { NodeScript } from "./node_script.ts";
import { identityOf } from "./pairing.ts";

/** Matches the value of a `msg_id` in JSON or in a Python dict, even if the line ends within it. */
const MSG_ID = /(?<=msg_id["']:\s*)(-?\d+|"[^"]*"?|'[^']*'?)/g;
/** Matches a UUID, an address such as "0xc000012345", or a decimal number. */
const NUMBER = /[\da-f]{8}(-?[\da-f]{4}){6}|0x[\da-f]+|\d+/g;

/** Watches a node's output for one wrong line. */
export class WrongLine {
  /** Whether the node has printed the wrong line again. */
  hasRecurred = false;
  readonly #matches: (line: string) => boolean;
  /**
   * The number of matching lines to let pass before one counts as wrong. For
   * example, if the wrong line is a second `init_ok`, the first one is valid.
   */
  #validCopies = 0;

  /**
   * Prepares to recognize a wrong line when the replayed node prints it again.
   *
   * @param storedLine The wrong line, as the run has stored it.
   */
  constructor(
    storedLine: string,
    { outputs, rejected }: Pick<NodeScript, "outputs" | "rejected">,
  ) {
    this.#matches = createMatcher(storedLine);
    if (storedLine !== rejected) return;
    const validLines = outputs.map(({ src, dest, body }) =>
      stringifyExact({ src, dest, body })
    );
    this.#validCopies = validLines.filter(this.#matches).length;
  }

  /** Records the node's next line, and returns whether it is the wrong line. */
  consume(line: string): boolean {
    if (!this.#matches(line)) return false;
    if (this.#validCopies > 0) {
      this.#validCopies--;
      return false;
    }
    this.hasRecurred = true;
    return true;
  }
}

function createMatcher(storedLine: string): (line: string) => boolean {
  const key = keyOf(storedLine);
  if (storedLine.length < MAX_SHOWN) return (line) => keyOf(line) === key;
  // Only the start of a long line is stored.
  const start = withoutIds(storedLine);
  return (line) =>
    "message" in parseLine(line)
      ? withoutIds(line).startsWith(start)
      : keyOf(line).startsWith(key);
}

/**
 * Returns a key for comparing lines. The key of a valid message keeps the
 * numbers in its content, because one of them may be the mistake.
 */
function keyOf(line: string): string {
  const parsed = parseLine(line);
  if ("problem" in parsed) return withoutNumbers(withoutIds(line));
  const { message, rest } = parsed;
  const { src, body: { in_reply_to } } = message;
  return stringifyExact({ src, in_reply_to, hasRest: rest !== "" }) +
    identityOf(message);
}

function withoutIds(line: string): string {
  return line.replace(MSG_ID, "0");
}

/** Masks numbers and UUIDs, because ids, addresses and times differ between runs. */
export function withoutNumbers(text: string): string {
  return text.replace(NUMBER, "0");
}
