/** Finds the commands that Gyre suggests, and checks the promises that need no further run of a node. */
import { assert, assertEquals } from "@std/assert";
import { splitWords } from "../../lib/tools/util/shell_words.ts";
import type { Gyre } from "./gyre.ts";

export interface Suggestion {
  /** The words before the command, without the numbers, paths and challenges in them. */
  kind: string;
  /** The arguments of `gyre`, as a shell would split them. */
  args: string[];
}

/** A command follows a colon. It ends with its line, or before the next label. */
const SUGGESTION = /([A-Z][^:.\n]*): gyre (.+?)(?= {4}|$)/gm;
/** `Repeat: add --seed 1` asks for the user's own command, with further flags. */
const ADDED_FLAGS = /Repeat: add (.+)/;
/** The flags that say which code runs. */
const PROGRAM_FLAGS = ["--bin", "--node", "--env"];

/** @param typed The arguments of the command that has printed `text`. */
export function suggestionsIn(
  text: string,
  typed: readonly string[],
): Suggestion[] {
  const found = [...text.matchAll(SUGGESTION)].map(([, label, command]) => ({
    kind: label!.replace(/ of \d.*|, \d+ seeds passed/, ""),
    args: splitWords(command!),
  }));
  const added = ADDED_FLAGS.exec(text)?.[1];
  // The gallery's commands already have a seed and a date, and the last ones count.
  const repeat = added
    ? [{ kind: "Repeat", args: [...typed, ...splitWords(added)] }]
    : [];
  return [...found, ...repeat];
}

/** Returns the flags that name the code, and the workload or the challenges. */
function subjectOf(args: readonly string[]) {
  const valuesOf = (flags: readonly string[]) =>
    args.flatMap((arg, i) =>
      flags.includes(arg) ? `${arg} ${args[i + 1]}` : []
    );
  const beforeFlags = args.slice(1, args.findIndex((arg) => arg[0] === "-"));
  return {
    program: [...new Set(valuesOf(PROGRAM_FLAGS))].sort(),
    tests: [...beforeFlags, ...valuesOf(["-w"])],
  };
}

/**
 * Asserts that each suggested run has the program and the workload of the typed
 * command, and that each `gyre show` prints something.
 */
export async function assertSuggestions(
  gyre: Gyre,
  folder: string,
  typed: readonly string[],
  printed: string,
): Promise<void> {
  const inSentence = /\buse gyre \w+/.exec(printed);
  assertEquals(inSentence, null, "a command lacks its program");
  if (typed[0] === "show" || typed.includes("--json")) return;
  const own = subjectOf(typed);
  for (const { args } of suggestionsIn(printed, typed)) {
    const command = `gyre ${args.join(" ")}`;
    if (args[0] === "show") {
      const { code, stdout, stderr } = await gyre.run(folder, args);
      assert(code === 0 && stdout !== "", `${command}: ${stderr}`);
    } else if (args[0] !== "replay") {
      const { program, tests } = subjectOf(args);
      assertEquals(program, own.program, command);
      assertEquals(tests.length > 0, own.tests.length > 0, command);
      assert(tests.every((test) => own.tests.includes(test)), command);
    }
  }
}
