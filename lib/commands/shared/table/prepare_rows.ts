/** Turns the rows of a table into tasks. */
import {
  ProgramError,
  UnbuiltProgram,
  UnreadyProgram,
} from "../../../tools/languages/shared/toolchain.ts";
import { plainResult } from "../../../tools/report/terminal/command_result.ts";
import type { Flags } from "../../../util/command_line.ts";
import type {
  ChallengeCommand,
  Request,
  Task,
  Workshop,
} from "../challenges/command.ts";
import type { Row } from "./table.ts";
import { NO_PROGRAM, untested } from "./unsolved.ts";

/**
 * Returns a function that builds the programs of some rows. That precedes their
 * runs, because a compiler would slow those down. If a program can't be built or started, its row gets a result
 * immediately instead of a task.
 */
export function preparer<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  requestOf: (row: Row) => Request<T>,
  bin: string,
  workshop: Workshop,
): (rows: readonly Row[]) => Promise<Map<Row, Task<Options>>> {
  const unready = new Map<string, Row>();
  return async (rows) => {
    const tasks = new Map<Row, Task<Options>>();
    for (const row of rows.filter(({ result }) => !result)) {
      try {
        tasks.set(row, await command.prepare(requestOf(row), workshop));
      } catch (error) {
        const isPicked = row.program !== bin || row.saved !== undefined;
        const isOwn = isPicked || error instanceof UnbuiltProgram;
        if (!(error instanceof ProgramError && isOwn)) throw error;
        Object.assign(
          row,
          row.isGuess ? NO_PROGRAM : notStarted(row, error, unready),
        );
      }
    }
    return tasks;
  };
}

/** @param unready The first row that needs each command. This may add to it. */
function notStarted(
  row: Row,
  error: ProgramError,
  unready: Map<string, Row>,
): Pick<Row, "verdict" | "result" | "lacks"> {
  const verdict = "not-started";
  if (error instanceof UnreadyProgram) {
    const first = unready.get(error.step);
    if (!first) unready.set(error.step, row);
    const summary = `needs ${first ? `the same as ${first.id}` : error.lack}`;
    return { verdict, result: untested(summary, [error.step]) };
  }
  const isUnbuilt = error instanceof UnbuiltProgram;
  const summary = isUnbuilt ? "doesn't build" : "can't start";
  const lines = [error.message, ...isUnbuilt ? error.output.split("\n") : []];
  const lacks = isUnbuilt ? undefined : "program";
  return { verdict, lacks, result: plainResult("failed", summary, lines) };
}
