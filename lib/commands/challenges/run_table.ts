/** Runs a command for several challenges, and prints their table. */
import process from "node:process";
import { capacityOfMachine, usableCores } from "../../process/capacity.ts";
import type {
  CommandResult,
  Grade,
} from "../../report/terminal/command_result.ts";
import { saveTable } from "../../report/store/tables.ts";
import { paintFor } from "../../report/terminal/verdict_colour.ts";
import {
  ProgramError,
  UnbuiltProgram,
  UnreadyProgram,
} from "../../runtimes/shared/toolchain.ts";
import type { Arguments, Flags } from "../../util/command_line.ts";
import { builder } from "../build.ts";
import { quoted } from "../../util/shell.ts";
import { onAbort } from "../../util/on_abort.ts";
import { interruptibly } from "../../process/system/interrupt.ts";
import type { ChallengeCommand, Request, Task, Workshop } from "./command.ts";
import type { Picked } from "./pick_program.ts";
import { adviceOn, programsFor } from "./programs.ts";
import { RowThreads } from "./row_threads.ts";
import { runRows } from "./rows.ts";
import { type EndedRow, jsonOf, type Row, tableLines } from "./table.ts";
import { dropUnsolved, NO_PROGRAM } from "./unsolved.ts";
import { viewOf } from "./table_view.ts";
import { leadingChallenges, requestFor, withProgram } from "./arguments.ts";

/** The grades from the best to the worst. */
const RANKS: readonly Grade[] = [
  "valid",
  "unknown",
  "invalid",
  "failed",
  "refused",
  "interrupted",
];
const STOPPING =
  "Stopping the nodes, and storing their runs. Press Ctrl-C again to skip that.";
const NOT_RUN: CommandResult = {
  grade: "interrupted",
  summary: "no verdict: interrupted",
  lines: [],
};

/** Returns the worst grade. */
export async function runTable<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  ids: readonly string[],
  parsed: Arguments<T>,
  args: readonly string[],
): Promise<Grade> {
  const { values } = parsed;
  const named = leadingChallenges(parsed, args);
  const bin = String(values["bin"] ?? values["node"] ?? "");
  const { picks, others } = await programsFor(
    ids,
    named,
    bin,
    command.line.name,
  );
  const rows = ids.map((id, i) => rowOf(id, picks[i]!, named.includes(id)));
  const requestOf = ({ id, program, stated }: Row) =>
    withProgram(requestFor(id, parsed, args), program!, stated);
  const tasks = await prepareRows(command, rows, requestOf, bin);
  const view = viewOf(rows);
  const printJson = values["json"] ? jsonPrinter(rows) : () => {};
  try {
    await interruptibly(async (signal) => {
      onAbort(signal, () => view.print(() => console.error(STOPPING)));
      await dropUnsolved(tasks, signal);
      await runRows(tasks, {
        command,
        signal,
        view,
        onEnded: () => view.print(printJson),
        threads: new RowThreads(command.line.name),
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
  if (values["json"]) printJson();
  else {
    console.error("");
    const paint = paintFor(process.stdout, process.env);
    const { gyre } = command;
    // Another run could end differently, even with the same seed.
    const storeDetails = () => {
      const file = gyre && saveTable(tableLines(ended, { gyre }));
      return file && `${gyre} show ${quoted(file)}`;
    };
    const short = !values["verbose"] &&
      { storeDetails, columns: process.stdout.columns || undefined };
    console.log(tableLines(ended, { gyre, paint, ...short }).join("\n"));
  }
  const unused = others.filter((path) =>
    !rows.some(({ program }) => program === path)
  );
  if (unused.length > 0) console.error(`\nNot run: ${unused.join(", ")}`);
  const grades = ended.flatMap((row) => row.isOptional ? [] : row.result.grade);
  return RANKS.findLast((grade) => grades.includes(grade)) ?? "valid";
}

/**
 * Creates the row for a challenge. A challenge without a program affects the
 * exit code only if the user asked for it by its id, or if Gyre found
 * candidates but couldn't choose one.
 */
function rowOf(
  id: string,
  picked: Picked,
  isNamed: boolean,
): Row {
  const { program, candidates, stated, isForAll, isGuess } = picked;
  const row = {
    id,
    program,
    stated,
    isGuess,
    mayBeUnsolved: isForAll && !isNamed,
  };
  if (program !== undefined) return row;
  const result = { grade: "unknown", lines: [] } as const;
  return candidates.length > 0
    ? {
      ...row,
      verdict: "ambiguous",
      candidates,
      result: {
        ...result,
        summary: `unclear: ${adviceOn(picked)}`,
      },
    }
    : {
      ...row,
      ...NO_PROGRAM,
      isOptional: !isNamed,
    };
}

/**
 * Builds all programs before the first one runs, because a compiler would slow
 * the runs down. If a program can't be built or started, its row gets a result
 * immediately instead of a task.
 */
async function prepareRows<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  rows: readonly Row[],
  requestOf: (row: Row) => Request<T>,
  bin: string,
): Promise<Map<Row, Task<Options>>> {
  const warnings = new Set<string>();
  const workshop: Workshop = {
    build: builder(),
    gyre: command.gyre ?? "gyre",
    warn(text) {
      if (!warnings.has(text)) console.error(`${command.line.name}: ${text}`);
      warnings.add(text);
    },
  };
  const tasks = new Map<Row, Task<Options>>();
  /** The first row that needs each command. */
  const unready = new Map<string, Row>();
  for (const row of rows.filter(({ result }) => !result)) {
    try {
      tasks.set(row, await command.prepare(requestOf(row), workshop));
    } catch (error) {
      const isUnbuilt = error instanceof UnbuiltProgram;
      const isPicked = row.program !== bin;
      if (!(error instanceof ProgramError && (isUnbuilt || isPicked))) {
        throw error;
      }
      if (row.isGuess) {
        Object.assign(row, NO_PROGRAM);
        continue;
      }
      row.verdict = "not-started";
      if (error instanceof UnreadyProgram) {
        const first = unready.get(error.step);
        if (!first) unready.set(error.step, row);
        row.result = first
          ? { ...first.result!, summary: `needs the same as ${first.id}` }
          : {
            grade: "unknown",
            summary: `needs ${error.lack}`,
            lines: [error.step],
          };
        continue;
      }
      row.result = {
        grade: "failed",
        summary: isUnbuilt ? "doesn't build" : "can't start",
        lines: [error.message, ...isUnbuilt ? error.output.split("\n") : []],
      };
    }
  }
  return tasks;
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
