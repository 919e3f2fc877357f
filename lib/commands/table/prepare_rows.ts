/** Turns the rows of a table into tasks. */
import {
  ProgramError,
  UnbuiltProgram,
  UnreadyProgram,
} from "../../tools/languages/shared/program_errors.ts";
import { plainResult } from "../../tools/report/terminal/command_result.ts";
import type { Flags } from "../../util/command_line.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type {
  ChallengeCommand,
  Request,
  Task,
  Workshop,
} from "../challenges/command.ts";
import type { Row } from "./row.ts";
import { NO_PROGRAM, untested } from "./unsolved.ts";

/**
 * Returns a function that builds the programs of some rows. All builds precede the
 * runs, because a compiler would slow the nodes down. If a program can't be built or
 * started, its row gets a result instead of a task.
 *
 * @param bin The value of `--bin`.
 */
export function createPreparer<T extends Flags, Options>(
  command: Pick<ChallengeCommand<T, Options>, "prepare">,
  requestForRow: (row: Row) => Request<T>,
  bin: string,
  workshop: Workshop,
): (rows: readonly Row[]) => Promise<Map<Row, Task<Options>>> {
  /** The first row that needs each command, such as `npm install`. */
  const firstToNeed = new Map<string, Row>();

  /** Whether an error belongs in one row. Any other error would be the same in each row, so it ends the command. */
  function concernsOnly(row: Row, error: ProgramError): boolean {
    const hasOwnProgram = row.program !== bin || row.saved !== undefined;
    return hasOwnProgram || error instanceof UnbuiltProgram;
  }

  function explain(row: Row, error: ProgramError): Partial<Row> {
    if (row.isGuess) return NO_PROGRAM;
    if (!(error instanceof UnreadyProgram)) return explainFailedStart(error);
    const first = getOrInsert(firstToNeed, error.step, () => row);
    const lack = first === row ? error.lack : `the same as ${first.id}`;
    const result = untested(`needs ${lack}`, [error.step]);
    return { untestedReason: "not-started", result };
  }

  return async (rows) => {
    const tasks = new Map<Row, Task<Options>>();
    for (const row of rows.filter(({ result }) => !result)) {
      try {
        tasks.set(row, await command.prepare(requestForRow(row), workshop));
      } catch (error) {
        const isOwn = error instanceof ProgramError && concernsOnly(row, error);
        if (!isOwn) throw error;
        Object.assign(row, explain(row, error));
      }
    }
    return tasks;
  };
}

function explainFailedStart(error: ProgramError): Partial<Row> {
  const untestedReason = "not-started";
  if (error instanceof UnbuiltProgram) {
    const lines = [error.message, ...error.output.split("\n")];
    return {
      untestedReason,
      result: plainResult("failed", "doesn't build", lines),
    };
  }
  const result = plainResult("failed", "can't start", [error.message]);
  return { untestedReason, lacks: "program", result };
}
