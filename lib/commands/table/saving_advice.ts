/** Tells the user how to record the programs of a table's rows in `gyre.json`. */
import { relative } from "node:path";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import type { Table } from "../challenges/selection.ts";
import { fits, type NamedFile } from "../picking/pick_program.ts";
import { FILE_NAME } from "../saved/location.ts";
import type { SaveCommand } from "../suggestions/save_command.ts";
import type { Row } from "./row.ts";

/** The largest number of commands for one row. */
const MAX_CANDIDATES = 4;

/** Names the programs and the challenges that a `gyre.json` lacks. */
export function unsavedLines(
  { unlisted, unsaved }: Pick<Table, "unlisted" | "unsaved">,
  rows: readonly Row[],
  file: string,
  saveCommand: SaveCommand,
): string[] {
  const isUsed = (path: string) =>
    rows.some(({ program }) => program && relative(program, path) === "");
  const programs = unsaved.filter(({ path }) => !isUsed(path))
    .map((program) => ({
      ...program,
      path: relative(".", program.path) || ".",
    }));
  const lines: string[] = [];
  if (programs.length > 0) {
    const paths = programs.map(({ path }) => path).join(", ");
    lines.push(`Programs that ${file} doesn't name: ${paths}`);
  }
  if (isNonEmpty(unlisted)) {
    const example = exampleCommand(unlisted, programs, saveCommand);
    lines.push(
      `Not in ${file}: ${unlisted.join(", ")}. To add one: ${example}`,
    );
  }
  return lines;
}

/** Returns a command that saves one of the challenges, preferably one that a program is named after. */
function exampleCommand(
  ids: Readonly<NonEmpty<string>>,
  programs: readonly NamedFile[],
  saveCommand: SaveCommand,
): string {
  for (const id of ids) {
    const program = programs.find((file) => fits(file, id));
    if (program) return saveCommand(id, program.path);
  }
  return saveCommand(ids[0], "PROGRAM");
}

/**
 * Returns advice on the rows whose program Gyre couldn't choose or start, and on
 * correcting a wrong choice in any other row.
 *
 * @param saveAll The command that saves the rows that ran, if it must come first.
 */
export function choiceLines(
  rows: readonly Row[],
  saveCommand: SaveCommand,
  saveAll: string | undefined,
): string[] {
  const commands = rows.flatMap((row) => commandsToDecide(row, saveCommand))
    .map((command) => `  ${command}`);
  if (saveAll === undefined) {
    const heading = `To decide a row, record its program in ${FILE_NAME}:`;
    return commands.length > 0 ? [heading, ...commands] : [];
  }
  const saveAny = saveCommand("CHALLENGE", "PROGRAM");
  if (commands.length === 0) {
    return [`To correct a row: ${saveAll}, and then ${saveAny}`];
  }
  return [
    `First record the rows that ran in ${FILE_NAME}:`,
    `  ${saveAll}`,
    "Then choose one program for each row that is undecided or wrong:",
    ...commands,
    `  ${saveAny}`,
  ];
}

/** Returns the commands that would decide a row. Words in capitals are placeholders for the user to fill in. */
function commandsToDecide(row: Row, saveCommand: SaveCommand): string[] {
  const { id, program = "PROGRAM", candidates = [], lacks, untestedReason } =
    row;
  if (lacks === "program") return [saveCommand(id, "PROGRAM")];
  if (lacks === "arguments") return [saveCommand(id, program, ["ARGUMENTS"])];
  if (untestedReason === "no-reply") return [saveCommand(id, program)];
  return candidates.slice(0, MAX_CANDIDATES).map((bin) => saveCommand(id, bin));
}
