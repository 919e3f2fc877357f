/**
 * Recognises the branches of a dispatcher in source text. A dispatcher is a
 * `switch`, a `match` or a chain of `if`s on the type of a message.
 */
import type { Definition } from "../source/functions.ts";
import type { Outline } from "../source/outline.ts";

/**
 * These match a line that opens one branch of a dispatcher, and capture the
 * value that the branch tests for.
 */
const BRANCHES: readonly RegExp[] = [
  // case "read":
  /^case (.*):/,
  // elif kind == "read":
  /^(?:\} else |el)?if\b.*?(?:===?| in) (.*)/,
  // Payload::Read => {
  /^(\w+::\w+|"\w+")(?=.*=>| \{$)/,
];
/** Matches the words around the type in a normalised name, such as "handleread" or "msgtyperead". */
const AFFIX = /^(on|handle|process|(msg|message)?type)|(handler|type)$/;

/**
 * Finds the branches of dispatchers among the lines of a file.
 *
 * @param types The types of the messages that the nodes have handled.
 */
export function findBranches(
  lines: readonly number[],
  outline: Outline,
  types: readonly string[],
): Definition[] {
  const branches: Definition[] = [];
  /** The lines that open a block with such a branch. */
  const dispatchers = new Set<number>();
  for (const from of lines) {
    const text = outline.text(from);
    const test = extractTest(text);
    if (!test) continue;
    const named = types.filter((type) => mentionsType(test, type));
    // The next branch of a dispatcher may be for a type that the run doesn't have.
    const continuesDispatcher = !text.startsWith("if") &&
      dispatchers.has(outline.parent(from));
    if (named.length === 0 && continuesDispatcher) named.push(test);
    for (const handles of named) {
      branches.push({ from, to: outline.end(from), handles });
      dispatchers.add(outline.parent(from));
    }
  }
  return branches;
}

function extractTest(text: string): string | undefined {
  return BRANCHES.map((pattern) => pattern.exec(text)?.[1]).find(Boolean);
}

/** Whether a text has a type in any spelling, such as `"commit_offsets"` or `handleCommitOffsets`. */
export function mentionsType(text: string, type: string): boolean {
  const wanted = normalise(type);
  return text.split(/[^\w-]+/).map(normalise).some((word) =>
    word === wanted || word.replace(AFFIX, "") === wanted
  );
}

function normalise(name: string): string {
  return name.replace(/[_-]/g, "").toLowerCase();
}
