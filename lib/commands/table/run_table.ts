/** Runs a command for several challenges, and prints their table. */
import type { Grade } from "../../tools/diagnosis/analysis/ending.ts";
import { measureCapacity, usableCores } from "../../tools/process/capacity.ts";
import { NOT_RUN } from "../../tools/report/terminal/command_result.ts";
import { interruptibly } from "../../tools/system/interrupt.ts";
import type { Flags } from "../../util/command_line.ts";
import { onAbort } from "../../util/on_abort.ts";
import { requestFor } from "../challenges/arguments.ts";
import {
  type ChallengeCommand,
  type Output,
  type Request,
  type Task,
  type Workshop,
  worstOf,
} from "../challenges/command.ts";
import {
  type CommonValues,
  commonValues,
} from "../challenges/common_values.ts";
import { withFlags, withProgram } from "../challenges/edit_request.ts";
import { chooseOutput, runAndPrint } from "../challenges/run_one.ts";
import type { Selection, Table } from "../challenges/selection.ts";
import { startPrintingFailures } from "../shared/round/failures.ts";
import { orderRows } from "../shared/round/order.ts";
import { recordRows, searchRows } from "../shared/round/rows.ts";
import { isWorthSaving, save } from "../saved/requests.ts";
import { createRows } from "./create_rows.ts";
import { createPreparer } from "./prepare_rows.ts";
import { printTable } from "./print_table.ts";
import { type EndedRow, hasEnded, hasValidTest, type Row } from "./row.ts";
import { createJsonPrinter } from "./row_json.ts";
import { RowThreads } from "./row_threads.ts";
import { runRows } from "./run_rows.ts";
import { createView, type TableView } from "./table_view.ts";
import { dropUnsolved } from "./unsolved.ts";

const STOPPING =
  "Stopping the nodes, and storing their runs. Press Ctrl-C again to skip that.";

/** Runs and prints a table. Returns the worst grade among the rows that count. */
export async function runTable<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  selection: Selection<T>,
  table: Table,
  workshop: Workshop,
): Promise<Grade> {
  const bin = namedProgram(commonValues(selection.parsed));
  const { rows, others } = await createRows(
    command.line,
    selection,
    table,
    bin,
  );
  const run = new TableRun(command, selection, workshop, rows);
  const ended = await run.play(bin);
  const unused = others.filter((path) =>
    !rows.some((row) => row.program === path)
  );
  printTable(command, selection, table, ended, unused);
  const grades = ended.filter(({ isOptional }) => !isOptional)
    .map(({ result }) => result.ending.grade);
  return worstOf(grades) ?? "valid";
}

/** Returns the program or folder that a command line names. `gyre sim` may name a module with `--node` instead. */
function namedProgram({ bin, node }: CommonValues): string {
  return bin ?? node?.toString() ?? "";
}

/** Brings all rows of a table to their results. */
class TableRun<T extends Flags, Options> {
  readonly #command: ChallengeCommand<T, Options>;
  readonly #selection: Selection<T>;
  readonly #workshop: Workshop;
  readonly #rows: readonly Row[];
  readonly #output: Output;

  constructor(
    command: ChallengeCommand<T, Options>,
    selection: Selection<T>,
    workshop: Workshop,
    rows: readonly Row[],
  ) {
    this.#command = command;
    this.#selection = selection;
    this.#workshop = workshop;
    this.#rows = rows;
    this.#output = { ...chooseOutput(command, selection.parsed), isRow: true };
  }

  /**
   * Prepares and runs the rows, and returns them with their results.
   *
   * @param bin The program or folder that the command line names.
   */
  async play(bin: string): Promise<EndedRow[]> {
    const { round } = this.#command;
    const rows = this.#rows;
    const prepare = createPreparer(
      this.#command,
      (row) => this.#requestFor(row),
      bin,
      this.#workshop,
    );
    const { ordered, first, searched } = round
      ? orderRows(rows.filter((row) => !hasEnded(row)), round)
      : { ordered: rows, first: undefined, searched: [] };
    // In a watch, the user is waiting for this row, so it runs before any other is built.
    if (first && !this.#output.isJson) {
      await this.#runAlone(await prepare([first]));
    }

    const tasks = await prepare(ordered);
    const printEnded = this.#createPrinter();
    const view = createView(rows);
    // A search in real time takes many seconds, so it must not hold up the tests.
    const isSearchedLater = (row: Row) => {
      const test = tasks.get(row)?.test;
      return test !== undefined && !test.pace;
    };
    await interruptibly(async (signal) => {
      onAbort(signal, () => view.print(() => console.error(STOPPING)));
      await dropUnsolved(tasks, signal);
      if (!signal.aborted) this.#saveIfAsked();
      const searchedFirst = searched.filter((row) => !isSearchedLater(row));
      await this.#search(searchedFirst, tasks, signal);
      await this.#runTasks(tasks, view, printEnded, signal);
      view.close(); // a search prints where the rows' progress was
      const passed = searched.filter((row) =>
        hasEnded(row) && hasValidTest(row)
      );
      await this.#search(passed.filter(isSearchedLater), tasks, signal);
    }).finally(() => view.close());

    for (const row of rows) row.result ??= NOT_RUN;
    recordRows(round, rows);
    if (this.#output.isJson) printEnded();
    return rows.filter(hasEnded);
  }

  /** Returns the request for a row. Callers pass only rows that have a program. */
  #requestFor(
    { id, program = "", options = [], stated, saved }: Row,
  ): Request<T> {
    const { parsed, args } = this.#selection;
    const typed = requestFor(id, parsed, args);
    const request = withFlags(this.#command.line, typed, options);
    return withProgram(request, program, stated ?? saved);
  }

  /** Prints the whole verdict of each task, as if there were no table. */
  async #runAlone(tasks: ReadonlyMap<Row, Task<Options>>): Promise<void> {
    for (const [row, task] of tasks) {
      const { result, finding } = await runAndPrint(
        this.#command,
        task,
        this.#workshop,
        this.#output,
      );
      row.result = result;
      row.finding = finding;
      row.isPrinted = true;
    }
  }

  /** Returns the function that prints what can't wait for the end of the table. */
  #createPrinter(): () => void {
    const { round, gyre } = this.#command;
    if (this.#output.isJson) {
      return createJsonPrinter(
        this.#rows,
        commonValues(this.#selection.parsed),
      );
    }
    return round ? startPrintingFailures(this.#rows, round, gyre) : () => {};
  }

  #saveIfAsked(): void {
    const { parsed, saved } = this.#selection;
    if (!commonValues(parsed).save) return;
    const requests = this.#rows.filter(isWorthSaving)
      .map((row) => this.#requestFor(row));
    const text = save(saved, requests, this.#workshop.warn);
    console.error(`${this.#command.line.name}: ${text}`);
  }

  /** In a watch, runs the short search of each row. */
  #search(
    rows: readonly Row[],
    tasks: Map<Row, Task<Options>>,
    signal: AbortSignal,
  ): Promise<void> {
    const search = (task: Task<Options>) =>
      this.#command.search?.(task, this.#workshop, this.#output);
    return searchRows(rows, tasks, signal, search);
  }

  #runTasks(
    tasks: ReadonlyMap<Row, Task<Options>>,
    view: TableView,
    printEnded: () => void,
    signal: AbortSignal,
  ): Promise<void> {
    const command = this.#command;
    return runRows(tasks, {
      command,
      signal,
      view,
      onEnded: () => {
        recordRows(command.round, this.#rows);
        view.print(printEnded);
      },
      threads: new RowThreads(command.line.name),
      measureMachine: () => ({
        capacity: measureCapacity(),
        cores: usableCores(),
      }),
      maxJobs: commonValues(this.#selection.parsed).jobs ?? Infinity,
    });
  }
}
