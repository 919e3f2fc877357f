/** Reads the arguments that `gyre sim` treats alike for programs and for nodes in the simulator. */
import { programsIn } from "../../tools/languages/programs.ts";
import { isFile } from "../../tools/languages/shared/folders.ts";
import { hasGyreManifest } from "../../tools/languages/shared/own_files.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import { flagsWithTrait, UsageError } from "../../util/command_line.ts";
import { isChallengeWord } from "../challenges/arguments.ts";
import { endOfOptions } from "../challenges/raw_arguments.ts";
import { locateSaved } from "../saved/location.ts";
import { isWorkloadFile } from "../test_options/flags.ts";
import {
  DEFAULT_SECONDS,
  DEFAULT_SEEDS,
  NODE_VARIANTS,
  type Parsed,
  SIM,
  type Trait,
} from "./flags.ts";

/** The look for a program must be quick even in a home folder. */
const MAX_FOLDERS = 100;

/**
 * Whether a command line without `--bin` means the user's programs. It means Gyre's own
 * nodes only if it names them, or if the folder has no program.
 */
export function needsBin({ given, positionals, values }: Parsed): boolean {
  if (given.includes("node")) return false;
  if (positionals.some(isChallengeWord)) return true;
  if (isWorkloadFile(values.workload)) return true;
  const namesOwnNodes = given.includes("replay") ||
    NODE_VARIANTS.includes(values.workload ?? "");
  if (namesOwnNodes) return false;
  const usesSaved = !given.includes("workload") &&
    flagsWithTrait(SIM.flags, "not-with-bin", given).length === 0 &&
    isFile(locateSaved(".").path);
  return usesSaved || hasProgramHere();
}

/** Whether the current folder has anything that may be a node, even if it is too broken to look like one. */
function hasProgramHere(): boolean {
  // The programs in a clone of Gyre are its own.
  return !hasGyreManifest(".") && programsIn(".", MAX_FOLDERS).length > 0;
}

/**
 * Returns the first seed, and the limits on the number of seeds and on the time.
 *
 * @throws {UsageError} The flags set both limits.
 */
export function readSeedRange(
  { values: { seed, seeds, minutes } }: Parsed,
): Pick<SearchPlan, "firstSeed" | "seeds" | "maxMs"> {
  if (minutes !== undefined && seeds !== undefined) {
    throw new UsageError("use --minutes or --seeds, not both");
  }
  const firstSeed = seed ?? 1;
  if (minutes !== undefined) {
    return { firstSeed, seeds: Infinity, maxMs: minutes * 60_000 };
  }
  if (seed === undefined && seeds === undefined) {
    return { firstSeed, seeds: DEFAULT_SEEDS, maxMs: DEFAULT_SECONDS * 1000 };
  }
  return { firstSeed, seeds: seeds ?? 1, maxMs: Infinity };
}

/**
 * Throws the usage error "--FLAG PROBLEM" if the user gave a flag that has
 * `trait`.
 */
export function refuse({ given }: Parsed, trait: Trait, problem: string): void {
  const [name] = flagsWithTrait<Trait>(SIM.flags, trait, given);
  if (name !== undefined) throw new UsageError(`--${name} ${problem}`);
}

/** Removes each `--node` that a later one overrides, such as that of a project's sim task. */
export function keepLastNode(args: readonly string[]): string[] {
  const isNodeFlag = (word: string) => /^--node(=|$)/.test(word);
  const last = args.slice(0, endOfOptions(args)).findLastIndex(isNodeFlag);
  return args.filter((word, index) => {
    const namesNode = isNodeFlag(word) || args[index - 1] === "--node";
    return !namesNode || index >= last;
  });
}
