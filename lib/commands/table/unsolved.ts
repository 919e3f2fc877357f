/**
 * A folder's only program is tried for all challenges, although it may solve only some.
 * This module sends it one request of each workload, and ends the rows of the challenges
 * that it doesn't solve yet, so that those don't count as failures.
 */
import { HOW_TO_PASS_ARGUMENTS } from "../../tools/diagnosis/notes.ts";
import { plainText } from "../../tools/util/plain_text.ts";
import {
  type PlainResult,
  plainResult,
} from "../../tools/report/terminal/command_result.ts";
import {
  createExaminer,
  type Knowledge,
} from "../../tools/runner/knowledge.ts";
import { createAsker } from "../../tools/runner/reaction.ts";
import { groupBy } from "../../util/group_by.ts";
import type { Task } from "../challenges/command.ts";
import type { Row } from "./row.ts";

/** A row quotes at most this many lines of a program's usage message. */
const MAX_USAGE_LINES = 8;

/** Returns the result of a row that has not run, but has not failed either. */
export function untested(summary: string, lines: string[] = []): PlainResult {
  return plainResult("unknown", summary, lines);
}

/** The fields of a row for whose challenge there is no program. */
export const NO_PROGRAM = {
  program: undefined,
  untestedReason: "no-program",
  isOptional: true,
  result: untested("no program"),
} as const satisfies Partial<Row>;

/** The fields of a row whose program refuses every workload. That program may simply be broken, so its rows count. */
const REFUSES_ALL = {
  isOptional: false,
  result: untested("not implemented", [
    "The program treats all these requests like a made-up type. To see how, test one challenge by name.",
    HOW_TO_PASS_ARGUMENTS,
  ]),
} as const satisfies Partial<Row>;

/** A row whose program may not solve its challenge. */
interface Doubtful {
  row: Row;
  test: NonNullable<Task<unknown>["test"]>;
}

type ExaminerOf = (test: Doubtful["test"]) => ReturnType<typeof createExaminer>;

/** Asks each doubtful program what it solves. Each unsolved row gets its result, and is removed from `tasks`. */
export async function dropUnsolved(
  tasks: Map<Row, Task<unknown>>,
  signal: AbortSignal,
  examinerOf: ExaminerOf = (test) => createExaminer(createAsker(test, signal)),
): Promise<void> {
  const doubtful = [...tasks].flatMap(([row, { test }]): Doubtful[] =>
    row.mayBeUnsolved && test ? [{ row, test }] : []
  );
  const byProgram = groupBy(doubtful, ({ test }) => JSON.stringify(test.named));
  for (const group of byProgram.values()) {
    const examine = examinerOf(group[0].test);
    await Promise.all(group.map(async ({ row, test }) => {
      // If the program can't be started, the row's own run says why.
      const knowledge = await examine(test.workload).catch(() => undefined);
      const finalFields = decide(row, knowledge, signal);
      if (!finalFields) return;
      Object.assign(row, finalFields);
      tasks.delete(row);
    }));
  }
  const running = [...tasks.keys()].map(({ program }) => program);
  for (const { row } of doubtful) {
    const refusesAll = row.untestedReason === "not-implemented" &&
      !running.includes(row.program);
    if (refusesAll) Object.assign(row, REFUSES_ALL);
  }
}

/** Returns the fields that end a row, or `undefined` if it must run. */
function decide(
  row: Row,
  knowledge: Knowledge | undefined,
  signal: AbortSignal,
): Partial<Row> | undefined {
  if (row.isGuess && knowledge?.kind !== "known") return NO_PROGRAM;
  if (!knowledge || signal.aborted) return undefined;
  return finalFieldsFor(knowledge);
}

function finalFieldsFor(knowledge: Knowledge): Partial<Row> | undefined {
  switch (knowledge.kind) {
    case "known":
    case "no-init":
      return undefined;
    case "refused":
      return {
        untestedReason: "not-implemented",
        isOptional: true,
        result: untested("not implemented"),
      };
    case "silent":
      return {
        untestedReason: "no-reply",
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
        HOW_TO_PASS_ARGUMENTS,
      ];
      return {
        untestedReason: "not-started",
        lacks: "arguments",
        result: plainResult("failed", "needs arguments", lines),
      };
    }
  }
}
