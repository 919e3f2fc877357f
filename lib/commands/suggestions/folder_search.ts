/** Finds the search that tests the programs in the current folder. It builds and starts nothing. */
import { WORKLOAD_NAMES } from "../../testing/maelstrom/workloads.ts";
import { programsIn } from "../../tools/languages/programs.ts";
import { textOf } from "../../tools/languages/shared/folders.ts";
import { hasGyreManifest } from "../../tools/languages/shared/own_files.ts";
import { findMainProgram, isRunnable } from "../picking/main_program.ts";
import { onlyItem } from "../picking/narrow_down.ts";
import { listCandidateFiles } from "../picking/pick_program.ts";

/** Only a solution of the callback exercise has this type of request in its source. */
const EXERCISE_REQUEST = "pending_count";
/** The user hasn't asked for this look, so it must be quick even in a home folder. */
const MAX_FOLDERS = 100;

/**
 * Returns the arguments of `gyre sim`, or `undefined` if the folder has no program.
 *
 * @param asked The user's `--workload`. It may name a variant of Gyre's nodes, such as "kafka-raft".
 */
export function searchOfFolder(
  asked: string | undefined,
): string[] | undefined {
  // The programs in a clone of Gyre are its own, too.
  if (hasGyreManifest(".")) return undefined;
  const found = programsIn(".", MAX_FOLDERS);
  const files = listCandidateFiles(found, ".").filter(({ isTool }) => !isTool);
  const runnable = files.filter(isRunnable);
  // A folder's only source file counts even if it is too broken to look like a node.
  const program = onlyItem(found) ?? onlyItem(runnable) ??
    findMainProgram(files);
  if (program === undefined) return runnable.length > 0 ? ["all"] : undefined;
  const workload = asked === undefined
    ? guessWorkload(program.path)
    : WORKLOAD_NAMES.find((name) => asked.startsWith(name));
  return [...workload ? ["-w", workload] : ["all"], "--bin", program.path];
}

function guessWorkload(path: string): string | undefined {
  return textOf(path).includes(EXERCISE_REQUEST) ? "callbacks" : undefined;
}
