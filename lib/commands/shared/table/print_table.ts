/** Prints a table that has ended, and the commands that change its rows. */
import { relative } from "node:path";
import process from "node:process";
import { storeSizeLines } from "../../../tools/report/store/size.ts";
import { saveTable } from "../../../tools/report/store/tables.ts";
import { paintFor } from "../../../tools/report/terminal/verdict_colour.ts";
import { plainText } from "../../../tools/diagnosis/words/event_words.ts";
import type { Flags } from "../../../util/command_line.ts";
import { quoted } from "../../../util/shell.ts";
import { FILE_NAME } from "../saved/location.ts";
import { record, unsaid } from "../round/round.ts";
import { envFlags, leadingChallenges } from "../challenges/arguments.ts";
import type { ChallengeCommand } from "../challenges/command.ts";
import { fits } from "../picking/pick_program.ts";
import type { Selection, Table } from "../challenges/selection.ts";
import { type EndedRow, type Row, tableLines } from "./table.ts";

/** The largest number of commands for one row. */
const MAX_CANDIDATES = 4;

/** Returns the command that saves a program for some challenges. */
type Saving = (challenges: string, bin: string, args?: string[]) => string;

/** @param unused The programs that no row uses. */
export function printTable<T extends Flags, Options>(
  { gyre, round }: ChallengeCommand<T, Options>,
  selection: Selection<T>,
  table: Table,
  rows: readonly EndedRow[],
  unused: readonly string[],
): void {
  const { stdout, env } = process;
  const { parsed: { values }, saved } = selection;
  const saving = savingOf(selection, gyre ?? "gyre");
  const remarks = unsaid(round, [
    ...unused.length > 0 ? [`Not run: ${unused.join(", ")}`] : [],
    ...unsavedLines(table, rows, saved.path, saving),
    ...storeSizeLines(),
  ]);
  if (!values["json"]) {
    const bin = values["bin"] as string | undefined;
    // Once the file exists, `all` means only its challenges.
    const isUnsaved = table.named.includes("all") && !values["save"] &&
      rows.some(({ verdict }) => verdict === undefined);
    const choices = bin === undefined
      ? []
      : choiceLines(rows, saving, isUnsaved ? saving("all", bin) : undefined);
    const commands = unsaid(round, choices).length > 0 ? choices : [];
    // Another run could end differently, even with the same seed.
    const storeDetails = () => {
      const path = gyre && saveTable(tableLines(rows, { gyre }));
      if (path) record(round, { kind: "stored", name: "table", path });
      return path && `${gyre} show ${quoted(path)}`;
    };
    const lines = tableLines(rows, {
      gyre,
      paint: paintFor(stdout, env),
      isTerminal: stdout.isTTY,
      notes: stdout.isTTY ? [...remarks, ...commands] : commands,
      ...!values["verbose"] &&
        { storeDetails, columns: stdout.columns || undefined },
    });
    if (!stdout.isTTY) console.error("");
    console.log(lines.join("\n"));
    if (stdout.isTTY) return;
  }
  if (remarks.length > 0) console.error(["", ...remarks].join("\n"));
}

/** Names the programs and the challenges that `gyre.json` lacks. */
function unsavedLines(
  { unlisted, unsaved }: Table,
  rows: readonly Row[],
  file: string,
  saving: Saving,
): string[] {
  const programs = unsaved
    .filter(({ path }) =>
      !rows.some(({ program }) => program && relative(program, path) === "")
    )
    .map((one) => ({ ...one, path: relative(".", one.path) || "." }));
  const lines: string[] = [];
  if (programs.length > 0) {
    const paths = programs.map(({ path }) => path).join(", ");
    lines.push(`Programs that ${file} doesn't name: ${paths}`);
  }
  if (unlisted.length > 0) {
    const [example = saving(unlisted[0]!, "PROGRAM")] = unlisted.flatMap((id) =>
      programs.filter((one) => fits(one, id)).map(({ path }) =>
        saving(id, path)
      )
    );
    lines.push(
      `Not in ${file}: ${unlisted.join(", ")}. To add one: ${example}`,
    );
  }
  return lines;
}

/** The commands keep the user's variables and arguments, because the programs may need them. */
function savingOf<T extends Flags>(
  { parsed, args }: Selection<T>,
  gyre: string,
): Saving {
  const env = Object.fromEntries(parsed.values["env"] as string[][]);
  const { length } = leadingChallenges(parsed, args);
  const own = [...parsed.positionals.slice(length), ...parsed.rest];
  return (challenges, bin, rest = own) => {
    const words = [
      ...["test", challenges],
      ...challenges === "all" && bin === "." ? [] : ["--bin", bin],
      ...[...envFlags(env), "--save"],
      ...rest.length > 0 ? ["--", ...rest] : [],
    ];
    return plainText([gyre, ...words.map(quoted)].join(" "));
  };
}

/**
 * Returns the commands that decide the undecided rows, or correct any other.
 *
 * @param first The command that saves the rows that ran, if they need one.
 */
function choiceLines(
  rows: readonly Row[],
  saving: Saving,
  first: string | undefined,
): string[] {
  const commands = rows.flatMap(({ id, program, candidates = [], ...row }) => {
    if (row.lacks === "program") return saving(id, "PROGRAM");
    if (row.lacks === "arguments") return saving(id, program!, ["ARGUMENTS"]);
    if (row.verdict === "no-reply") return saving(id, program!);
    return candidates.slice(0, MAX_CANDIDATES).map((bin) => saving(id, bin));
  }).map((command) => `  ${command}`);
  if (first === undefined) {
    const heading = `To decide a row, record its program in ${FILE_NAME}:`;
    return commands.length > 0 ? [heading, ...commands] : [];
  }
  const any = saving("CHALLENGE", "PROGRAM");
  return commands.length === 0
    ? [`To correct a row: ${first}, and then ${any}`]
    : [
      `First record the rows that ran in ${FILE_NAME}:`,
      `  ${first}`,
      "Then choose one program for each row that is undecided or wrong:",
      ...commands,
      `  ${any}`,
    ];
}
