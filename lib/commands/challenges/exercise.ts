/**
 * Chooses the callback exercise (`-w callbacks`) if the user has named nothing to
 * test, and the program answers the exercise's request "pending_count".
 */
import {
  detectExerciseRole,
  type ExerciseRole,
} from "../../tools/runner/exercise_role.ts";
import { createAsker } from "../../tools/runner/reaction.ts";
import { interruptibly } from "../../tools/system/interrupt.ts";
import {
  type Flags,
  parseWithoutHelp,
  UsageError,
} from "../../util/command_line.ts";
import { withProgramFor } from "../picking/programs.ts";
import { singleRequest } from "./arguments.ts";
import type { ChallengeCommand, Workshop } from "./command.ts";
import { commonValues } from "./common_values.ts";
import { withProgram } from "./edit_request.ts";
import { withArguments } from "./raw_arguments.ts";
import { readSelection, type Selection } from "./selection.ts";

/** The wait for a reply after `init`, in ms. Each program that ignores unknown types costs this much. */
const PATIENCE_MS = 1500;
/** These flags say what to test. */
const DECIDING_FLAGS: readonly string[] = ["workload", "samples", "save"];

/**
 * Returns the selections to run in turn: the usual one, the exercise, or both.
 * Returns an empty list after Ctrl-C.
 *
 * @param usual The challenges that would run without the exercise.
 */
export async function withExercise<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  usual: Selection<T>,
  typed: readonly string[],
  workshop: Workshop,
  detect: typeof detectExerciseRole = detectExerciseRole,
): Promise<Selection<T>[]> {
  const { given, positionals } = parseWithoutHelp(command.line, typed);
  const hasProgram = usual.parsed.given.includes("bin");
  const isDecided = !hasProgram || positionals.length > 0 ||
    usual.programs.size > 0 ||
    given.some((name) => DECIDING_FLAGS.includes(name));
  if (isDecided) return [usual];
  const args = withArguments(typed, ["-w", "callbacks"]);
  const exercise = readSelection(command, args);
  const role = await askProgram(command, exercise, workshop, detect);
  if (role === "interrupted") return [];
  if (role === "none") return [usual];
  const fact = 'the program answers "pending_count"';
  if (role === "only") { // the program solves no challenge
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

/** Starts the program, and asks it whether it solves the exercise. */
async function askProgram<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  { parsed, args }: Selection<T>,
  workshop: Workshop,
  detect: typeof detectExerciseRole,
): Promise<ExerciseRole | "interrupted"> {
  const quiet = { ...workshop, warn() {} };
  const prepare = (program: string) =>
    command.prepare(withProgram(singleRequest(parsed, args), program), quiet);
  const { bin = "" } = commonValues(parsed);
  // If there is no single program that starts, the usual test says why.
  try {
    const { test } = await withProgramFor(undefined, bin, prepare, quiet.warn);
    if (!test) return "none";
    return await interruptibly(async (signal) => {
      const ask = createAsker(test, signal, PATIENCE_MS);
      // Whatever keeps the program from answering, the usual test will report it.
      const role = await detect(ask).catch(() => "none" as const);
      return signal.aborted ? "interrupted" : role;
    });
  } catch (error) {
    if (error instanceof UsageError) return "none";
    throw error;
  }
}
