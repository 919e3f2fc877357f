/** Ends the rows of a table that a program for all challenges doesn't solve yet. */
import { HOW_TO_PASS } from "../../../tools/diagnosis/notes.ts";
import { plainText } from "../../../tools/diagnosis/words/event_words.ts";
import {
  type PlainResult,
  plainResult,
} from "../../../tools/report/terminal/command_result.ts";
import { examiner, type Knowledge } from "../../../tools/runner/knowledge.ts";
import { asker } from "../../../tools/runner/reaction.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { Task } from "../challenges/command.ts";
import type { Row } from "./table.ts";

const MAX_USAGE_LINES = 8;

/** Returns the result of a row that has not run, but has not failed either. */
export function untested(summary: string, lines: string[] = []): PlainResult {
  return plainResult("unknown", summary, lines);
}

export const NO_PROGRAM = {
  program: undefined,
  verdict: "no-program",
  isOptional: true,
  result: untested("no program"),
} as const satisfies Partial<Row>;

/** Gives those rows their results, and removes their tasks. */
export async function dropUnsolved(
  tasks: Map<Row, Task<unknown>>,
  signal: AbortSignal,
): Promise<void> {
  const testOf = (row: Row) => tasks.get(row)!.test!;
  const doubtful = [...tasks.keys()].filter((row) =>
    row.mayBeUnsolved && tasks.get(row)!.test
  );
  const unsolved: Row[] = [];
  for (
    const rows of groupBy(doubtful, (row) => JSON.stringify(testOf(row).named))
      .values()
  ) {
    const test = testOf(rows[0]!);
    const examine = examiner(asker(test, signal));
    await Promise.all(rows.map(async (row) => {
      // If the program can't be started, the row's own run says why.
      const knowledge = await examine(testOf(row).workload).catch(() =>
        undefined
      );
      if (row.isGuess && knowledge?.kind !== "known") {
        return void tasks.delete(Object.assign(row, NO_PROGRAM));
      }
      const end = knowledge && endOf(knowledge);
      if (!end || signal.aborted) return;
      unsolved.push(Object.assign(row, end));
      tasks.delete(row);
    }));
  }
  // A program that refuses everything may be broken before it looks at the type.
  const running = [...tasks.keys()].map(({ program }) => program);
  for (const row of unsolved) {
    if (!row.isOptional || running.includes(row.program)) continue;
    row.isOptional = false;
    row.result!.lines = [
      "The program treats all these requests like a made-up type. To see how, test one challenge by name.",
      HOW_TO_PASS,
    ];
  }
}

function endOf(knowledge: Knowledge): Partial<Row> | undefined {
  switch (knowledge.kind) {
    case "known":
    case "no-init":
      return undefined;
    case "refused":
      return {
        verdict: "not-implemented",
        isOptional: true,
        result: untested("not implemented"),
      };
    case "silent":
      return {
        verdict: "no-reply",
        result: untested(
          `not implemented, or stuck: no reply to "${knowledge.type}"`,
        ),
      };
    case "usage": {
      const lines = [
        'The program exited before "init", and printed:',
        ...knowledge.lines.slice(0, MAX_USAGE_LINES).map((line) =>
          `  ${plainText(line)}`
        ),
        HOW_TO_PASS,
      ];
      return {
        verdict: "not-started",
        lacks: "arguments",
        result: plainResult("failed", "needs arguments", lines),
      };
    }
  }
}
