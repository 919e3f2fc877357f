/** Recognizes a wrong line of a stored run in a replay, where its ids may differ. */
import { parseLine } from "../runner/parse_line.ts";
import { MAX_SHOWN } from "../runner/network.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import type { NodeScript } from "./node_script.ts";
import { identityOf } from "./pairing.ts";

const MSG_ID = /(?<=msg_id["']:\s*)(-?\d+|"[^"]*"?|'[^']*'?)/g;
const NUMBER = /[\da-f]{8}(-?[\da-f]{4}){6}|0x[\da-f]+|\d+/g;

export class WrongLine {
  hasRecurred = false;
  readonly #matches: (line: string) => boolean;
  /** The number of equal lines that are still valid, such as a first `init_ok`. */
  #valid: number;

  constructor(
    text: string,
    { outputs, rejected }: Pick<NodeScript, "outputs" | "rejected">,
  ) {
    const [key, start] = [keyOf(text), withoutIds(text)];
    // Only the start of a long line is stored.
    this.#matches = text.length < MAX_SHOWN
      ? (line) => keyOf(line) === key
      : (line) =>
        "message" in parseLine(line)
          ? withoutIds(line).startsWith(start)
          : keyOf(line).startsWith(key);
    this.#valid = text !== rejected
      ? 0
      : outputs.filter(({ src, dest, body }) =>
        this.#matches(stringifyExact({ src, dest, body }))
      ).length;
  }

  /** Takes the node's next line, and returns whether it is the wrong one. */
  check(line: string): boolean {
    const isWrong = this.#matches(line) && this.#valid-- <= 0;
    this.hasRecurred ||= isWrong;
    return isWrong;
  }
}

/** A message keeps its numbers in the key, because one of them may be the mistake. */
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
