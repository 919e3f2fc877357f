/** Lets `gyre test` choose the callback exercise if the user has named nothing to test. */
import { interruptibly } from "../../../tools/system/interrupt.ts";
import {
  type ExerciseRole,
  exerciseRoleOf,
} from "../../../tools/runner/exercise_role.ts";
import { asker } from "../../../tools/runner/reaction.ts";
import {
  type Arguments,
  type Flags,
  parseFlags,
  UsageError,
} from "../../../util/command_line.ts";
import { requestOf, withArguments, withProgram } from "./arguments.ts";
import type { ChallengeCommand, Workshop } from "./command.ts";
import { withProgramFor } from "../picking/programs.ts";
import { type Selection, selectionOf } from "./selection.ts";

/** The wait for a reply after `init`, in ms. Each program that ignores unknown types costs this much. */
const PATIENCE_MS = 1500;
/** These flags say what to test. */
const DECIDING: readonly string[] = ["workload", "samples", "save"];

/** Returns the selections to run in turn: the usual one, the exercise, or both. After Ctrl-C, there are none. */
export async function withExercise<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  usual: Selection<T>,
  typed: readonly string[],
  workshop: Workshop,
): Promise<Selection<T>[]> {
  const parsed = parseFlags(command.line, typed) as Arguments<T>;
  const { given, positionals } = parsed;
  const isDecided = positionals.length > 0 || usual.programs.size > 0 ||
    given.some((name) => DECIDING.includes(name));
  if (isDecided) return [usual];
  const args = withArguments(typed, ["-w", "callbacks"]);
  const exercise = selectionOf(command, args);
  const role = await roleOf(command, exercise, workshop);
  if (role === "interrupted") return [];
  if (role === "none") return [usual];
  const fact = 'the program answers "pending_count"';
  if (role === "only") {
    workshop.warn(
      `${fact}, so Gyre tests the callback exercise (-w callbacks), and no challenge.`,
    );
    return [exercise];
  }
  if (usual.table) {
    workshop.warn(
      `${fact}, so the callback exercise (-w callbacks) follows the challenges.`,
    );
    return [usual, exercise];
  }
  workshop.warn(`${fact}. For the callback exercise, add -w callbacks`);
  return [usual];
}

async function roleOf<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  { parsed, args }: Selection<T>,
  workshop: Workshop,
): Promise<ExerciseRole | "interrupted"> {
  const quiet = { ...workshop, warn() {} };
  const prepare = (program: string) =>
    command.prepare(withProgram(requestOf(parsed, args), program), quiet);
  const bin = String(parsed.values["bin"]);
  // If there is no single program that starts, the usual test says why.
  try {
    const { test } = await withProgramFor(undefined, bin, prepare, quiet.warn);
    return await interruptibly(async (signal) => {
      const role = await exerciseRoleOf(asker(test!, signal, PATIENCE_MS))
        .catch(() => "none" as const);
      return signal.aborted ? "interrupted" : role;
    });
  } catch (error) {
    if (error instanceof UsageError) return "none";
    throw error;
  }
}
