/** Runs a command for several challenges, and prints their table. */
import {
  capacityOfMachine,
  usableCores,
} from "../../../tools/process/capacity.ts";
import { interruptibly } from "../../../tools/system/interrupt.ts";
import type { Grade } from "../../../tools/diagnosis/analysis/ending.ts";
import { NOT_RUN } from "../../../tools/report/terminal/command_result.ts";
import type { CommandLine, Flags } from "../../../util/command_line.ts";
import { onAbort } from "../../../util/on_abort.ts";
import { isWorthSaving, save, savedFlags } from "../saved/requests.ts";
import { failurePrinter } from "../round/failures.ts";
import { orderOf } from "../round/order.ts";
import { recordRows, searchRows } from "../round/rows.ts";
import { requestFor, withFlags, withProgram } from "../challenges/arguments.ts";
import {
  type ChallengeCommand,
  type Workshop,
  worstOf,
} from "../challenges/command.ts";
import type { Picked } from "../picking/pick_program.ts";
import { preparer } from "./prepare_rows.ts";
import { printTable } from "./print_table.ts";
import { adviceOn, programsFor } from "../picking/programs.ts";
import { RowThreads } from "./row_threads.ts";
import { runRows } from "./run_rows.ts";
import { outputOf, runAndPrint } from "../challenges/run_one.ts";
import type { Selection, Table } from "../challenges/selection.ts";
import { type EndedRow, folded, jsonOf, type Row } from "./table.ts";
import { viewOf } from "./table_view.ts";
import { dropUnsolved, NO_PROGRAM, untested } from "./unsolved.ts";

const STOPPING =
  "Stopping the nodes, and storing their runs. Press Ctrl-C again to skip that.";

/** The rows around a table: blank lines, the totals, and two notes. */
const FRAME_ROWS = 6;

/** Returns the worst grade. */
export async function runTable<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  selection: Selection<T>,
  table: Table,
  workshop: Workshop,
): Promise<Grade> {
  const { line, round } = command;
  const { parsed, args, saved } = selection;
  const { values } = parsed;
  const bin = String(values["bin"] ?? values["node"] ?? "");
  const { rows, others } = await rowsOf(line, selection, table, bin);
  const requestOf = (row: Row) =>
    withProgram(
      withFlags(line, requestFor(row.id, parsed, args), row.options!),
      row.program!,
      row.stated ?? row.saved,
    );
  const prepare = preparer(command, requestOf, bin, workshop);
  const output = outputOf(command, parsed, folded(rows).length + FRAME_ROWS);
  const { ordered = rows, first, searched = [] } = round
    ? orderOf(rows.filter(({ result }) => !result), round)
    : {};
  // The user waits for this verdict and its lines, so no other build comes first.
  const alone = first && !output.isJson ? [first] : [];
  for (const [row, task] of await prepare(alone)) {
    Object.assign(row, await runAndPrint(command, task, workshop, output));
    row.isPrinted = true;
  }
  const tasks = await prepare(ordered);
  const view = viewOf(rows);
  const printAtOnce = round && !values["json"]
    ? failurePrinter(rows, round, command.gyre)
    : () => {};
  const printJson = values["json"] ? jsonPrinter(rows) : () => {};
  try {
    await interruptibly(async (signal) => {
      onAbort(signal, () => view.print(() => console.error(STOPPING)));
      await dropUnsolved(tasks, signal);
      if (values["save"] && !signal.aborted) {
        const requests = rows.filter(isWorthSaving).map(requestOf);
        const text = save(saved, requests, workshop.warn);
        console.error(`${line.name}: ${text}`);
      }
      await searchRows(
        searched,
        tasks,
        signal,
        (task) => command.search?.(task, workshop, output),
      );
      await runRows(tasks, {
        command,
        signal,
        view,
        onEnded() {
          recordRows(round, rows);
          view.print(values["json"] ? printJson : printAtOnce);
        },
        threads: new RowThreads(line.name),
        machine: () => ({
          capacity: capacityOfMachine(),
          cores: usableCores(),
        }),
        maxJobs: Number(values["jobs"] ?? Infinity),
      });
    });
  } finally {
    view.close();
  }
  const ended = rows.map((row): EndedRow =>
    Object.assign(row, { result: row.result ?? NOT_RUN })
  );
  recordRows(round, rows);
  printJson();
  const unused = others.filter((path) =>
    !rows.some(({ program }) => program === path)
  );
  printTable(command, selection, table, ended, unused);
  const grades = ended.flatMap((row) =>
    row.isOptional ? [] : row.result.ending.grade
  );
  return worstOf(grades) ?? "valid";
}

/** Returns the rows, and the programs that none of them may use. Gyre guesses only where `gyre.json` has no program. */
async function rowsOf<T extends Flags>(
  line: CommandLine<T>,
  { parsed, saved: file, programs }: Selection<T>,
  { ids, named }: Table,
  bin: string,
): Promise<{ rows: Row[]; others: string[] }> {
  const open = ids.filter((id) => !programs.has(id));
  const { picks, others } = await programsFor(
    open,
    named,
    bin,
    line.name,
    open.length < ids.length,
  );
  const rows = ids.map((id): Row => {
    const saved = programs.get(id);
    const row = saved
      ? { id, program: saved.bin, saved }
      : rowOf(id, picks[open.indexOf(id)]!, named.includes(id));
    return { ...row, options: savedFlags(line, parsed, file.entries.get(id)) };
  });
  return { rows, others };
}

/**
 * Creates the row for a challenge. A challenge without a program affects the
 * exit code only if the user asked for it by its id, or if Gyre found
 * candidates but couldn't choose one.
 */
function rowOf(
  id: string,
  { program, candidates, stated, isForAll, isGuess }: Picked,
  isNamed: boolean,
): Row {
  const row = {
    id,
    program,
    stated,
    isGuess,
    mayBeUnsolved: isForAll && !isNamed,
  };
  if (program !== undefined) return row;
  if (candidates.length === 0) {
    return { ...row, ...NO_PROGRAM, isOptional: !isNamed };
  }
  const result = untested(`unclear: ${adviceOn(candidates)}`);
  return { ...row, verdict: "ambiguous", candidates, result };
}

/** Returns a function that prints the rows that have ended since its last call, in the table's order. */
function jsonPrinter(rows: readonly Row[]): () => void {
  let next = 0;
  return () => {
    for (; rows[next]?.result; next++) {
      console.log(jsonOf(rows[next] as EndedRow));
    }
  };
}
