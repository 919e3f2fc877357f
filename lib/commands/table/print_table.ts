/** Prints a table that has ended, and the commands that change its rows. */
import process from "node:process";
import { storeSizeLines } from "../../tools/report/store/size.ts";
import { saveTable } from "../../tools/report/store/tables.ts";
import { paintFor } from "../../tools/report/terminal/verdict_colour.ts";
import type { Flags } from "../../util/command_line.ts";
import type { ChallengeCommand } from "../challenges/command.ts";
import {
  type CommonValues,
  commonValues,
} from "../challenges/common_values.ts";
import type { Selection, Table } from "../challenges/selection.ts";
import {
  createSaveCommand,
  type SaveCommand,
} from "../suggestions/save_command.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import { record, type Round, takeNewNotes } from "../shared/round/round.ts";
import type { EndedRow, Row } from "./row.ts";
import { choiceLines, unsavedLines } from "./saving_advice.ts";
import { createTableHider, shareRow } from "./shared_rows.ts";
import { type TableLayout, tableLines } from "./table.ts";

/**
 * Prints the table with its details, and with remarks such as "Not run: …". On a
 * terminal, the remarks precede the table, so that the table stays on the screen.
 * Otherwise, they go to stderr.
 *
 * @param unused The programs that no row uses.
 */
export function printTable<T extends Flags, Options>(
  command: Pick<ChallengeCommand<T, Options>, "gyre" | "round">,
  selection: Selection<T>,
  table: Table,
  rows: readonly EndedRow[],
  unused: readonly string[],
): void {
  const { gyre, round } = command;
  const { stdout, env } = process;
  const values = commonValues(selection.parsed);
  const saveCommand = createSaveCommand(selection, gyre ?? "gyre");
  const notRun = unused.length > 0 ? [`Not run: ${unused.join(", ")}`] : [];
  const remarks = takeNewNotes(round, [
    ...notRun,
    ...unsavedLines(table, rows, selection.saved.path, saveCommand),
    ...storeSizeLines(),
  ]);
  if (values.json) return printRemarks(remarks);

  const choices = suggestChoices(values, table, rows, saveCommand);
  // A watch repeats the commands only if one of them is new.
  const hasNewChoice = takeNewNotes(round, choices).length > 0;
  const shownChoices = hasNewChoice ? choices : [];
  const layout: TableLayout = {
    gyre,
    paint: paintFor(stdout, env),
    isTerminal: stdout.isTTY,
    notes: stdout.isTTY ? [...remarks, ...shownChoices] : shownChoices,
  };
  if (!values.verbose) {
    layout.storeDetails = () => storeDetails(rows, values, command);
    layout.columns = stdout.columns || undefined;
  }
  const text = tableLines(rows, layout).join("\n");
  if (stdout.isTTY) return console.log(text);
  console.error(""); // separates the table from the progress
  console.log(text);
  printRemarks(remarks);
}

function printRemarks(remarks: readonly string[]): void {
  if (remarks.length > 0) console.error(["", ...remarks].join("\n"));
}

/** Returns the `--save` commands with which the user can choose or correct a row's program. */
function suggestChoices(
  { bin, save }: CommonValues,
  { named }: Table,
  rows: readonly Row[],
  saveCommand: SaveCommand,
): string[] {
  if (bin === undefined) return [];
  // Once `gyre.json` exists, `all` means only its challenges. So the user must
  // save the rows that ran before saving a single challenge.
  const hasUnsavedRows = named.includes("all") && !save &&
    rows.some(({ untestedReason }) => untestedReason === undefined);
  const saveAll = hasUnsavedRows ? saveCommand("all", bin) : undefined;
  return choiceLines(rows, saveCommand, saveAll);
}

/**
 * Stores the whole table without its secrets, and returns the command that prints
 * it. Running a row again would not do, because it could end differently even with
 * the same seed.
 */
function storeDetails(
  rows: readonly EndedRow[],
  values: CommonValues,
  { gyre, round }: { gyre?: string | undefined; round?: Round | undefined },
): string | undefined {
  // Without the command that starts Gyre, the user can't be told how to print the file.
  if (!gyre) return undefined;
  const hider = createTableHider(values, rows);
  const sharedRows = rows.map((row) => shareRow(row, hider));
  const text = tableLines(sharedRows, { gyre }).join("\n");
  const path = saveTable(
    hider?.hideAcross(text.split("\n")).join("\n") ?? text,
  );
  if (!path) return undefined;
  record(round, { kind: "stored", name: "table", path });
  return shellCommand(gyre, ["show", path]);
}
