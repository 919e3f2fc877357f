/**
 * Weighs the `maelstrom test` commands in a repository against the names of its files.
 * A "part" is a challenge with a letter, such as 3c. A command is "bare" if it gives
 * its program neither arguments nor variables.
 */
import { isSameList } from "../../../util/is_same_list.ts";
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import { narrowDown, onlyItem } from "../narrow_down.ts";
import {
  challengeNumber,
  partsNamedIn,
  type PathClues,
} from "../path_clues.ts";
import type { Picked, Stated } from "../pick_program.ts";

/** A `maelstrom test` command whose program is in the repository. */
export interface StatedCommand {
  program: string;
  /** The clues in the program's path. */
  clues: PathClues;
  /** The challenges that the command may mean. They all have the same workload. */
  ids: NonEmpty<string>;
  /** Whether the command is in a README, where it may be a copy from the challenge's page. */
  isProse: boolean;
  /** Whether the script computes the program's arguments or variables, so that Gyre can't read them. */
  hasDynamicSettings: boolean;
  stated: Stated;
}

/** The pick that the names of the files suggest. */
export interface PickByName extends Picked {
  /** Whether its program is named after this very part. */
  namesExactPart: boolean;
}

/**
 * Returns the pick for a challenge. That is `byName` if the commands add nothing. Among
 * several commands, it prefers, in this order, those that agree with `byName`, those in
 * scripts, and those that can mean only one challenge.
 */
export function pickStated(
  id: string,
  commands: readonly StatedCommand[],
  byName: PickByName,
): Picked {
  const best = narrowDown(findCommandsFor(id, commands, byName), [
    (command) => agreesWithName(command, byName),
    ({ isProse }) => !isProse,
    ({ ids }) => ids.length === 1,
  ]);
  if (!isNonEmpty(best)) return pickUnstated(commands, byName);
  const candidates = programsOf(best);
  if (candidates.length > 1) {
    // The commands disagree, so the names of the files decide if they can.
    return hasSpecificCandidates(byName)
      ? byName
      : { program: undefined, candidates };
  }
  // A bare command is the least likely to start the program in a special mode.
  const chosen = best.find(isBare) ?? best[0];
  const { program, stated } = chosen;
  const isForAll = servesAllChallenges(chosen, commands, byName);
  return { program, candidates, stated, isForAll };
}

/** Whether the names of the files point to programs for this challenge in particular. */
function hasSpecificCandidates({ isForAll, candidates }: Picked): boolean {
  return !isForAll && candidates.length > 0;
}

function agreesWithName({ program }: StatedCommand, byName: Picked): boolean {
  return !hasSpecificCandidates(byName) || byName.candidates.includes(program);
}

/** Returns the commands for a part of a challenge, or else those for another of its parts. */
function findCommandsFor(
  id: string,
  commands: readonly StatedCommand[],
  byName: PickByName,
): StatedCommand[] {
  const agrees = (command: StatedCommand) => agreesWithName(command, byName);
  const related = commands.filter(({ ids }) =>
    challengeNumber(ids[0]) === challengeNumber(id)
  );
  const own = related.filter((command) =>
    idsMeantBy(command, related).includes(id) &&
    (agrees(command) || mayOverruleName(command, id, byName))
  );
  if (own.length > 0) return own;
  return borrowFromOtherPart(id, related.filter(agrees), byName);
}

/** Whether a command may choose another program than the names of the files suggest. */
function mayOverruleName(
  { isProse, clues }: StatedCommand,
  id: string,
  byName: PickByName,
): boolean {
  // A README may only quote the challenge's page.
  if (isProse) return false;
  // If `byName` has a program named after this part, the command's program must be named after it too.
  if (byName.namesExactPart) return clues.ids.includes(id);
  // Otherwise, the command's program must not be named after another challenge.
  return clues.numbers.length === 0 ||
    clues.numbers.includes(challengeNumber(id));
}

/**
 * Whether a command's program serves all challenges, and so may not solve this one. A
 * file may list every challenge for one program, whether solved or not.
 */
function servesAllChallenges(
  command: StatedCommand,
  commands: readonly StatedCommand[],
  byName: Picked,
): boolean {
  const { program, clues, ids, isProse } = command;
  const number = challengeNumber(ids[0]);
  // Arguments, variables or the program's name select this challenge.
  if (!isBare(command) || clues.numbers.includes(number)) return false;
  const isUsedForOtherChallenges = commands.some((other) =>
    other.program === program && challengeNumber(other.ids[0]) !== number
  );
  const isForAllByName = byName.isForAll ?? false;
  // A script was written for this repository, so it takes both facts to doubt it.
  if (!isProse) return isUsedForOtherChallenges && isForAllByName;
  // A README may only quote the challenges' pages, so one fact is enough.
  const isNamedAfterOtherChallenge = clues.numbers.length > 0;
  return isUsedForOtherChallenges || isForAllByName ||
    isNamedAfterOtherChallenge;
}

/**
 * Returns the parts that a command means. 3d and 3e have the same options, as do 5b
 * and 5c. If a file has exactly two different commands for such a pair, the first
 * command means the first part.
 */
function idsMeantBy(
  command: StatedCommand,
  related: readonly StatedCommand[],
): string[] {
  const { ids, stated: { origin } } = command;
  if (ids.length !== 2) return ids;
  const twins = related.filter((other) =>
    isSameList(other.ids, ids) && other.stated.origin.file === origin.file
  );
  const keys = [...new Set(twins.map(commandKey))];
  if (keys.length !== 2) return ids;
  const position = keys.indexOf(commandKey(command));
  return ids.slice(position, position + 1);
}

function commandKey({ program, stated }: StatedCommand): string {
  return JSON.stringify([program, stated.args, stated.env]);
}

/**
 * Returns the commands of the next harder part, or else of the hardest part, because a
 * solution of 3c also solves 3b. Commands that are tied to their own part by an
 * argument, a variable or the program's name are left out.
 */
function borrowFromOtherPart(
  id: string,
  related: readonly StatedCommand[],
  byName: Picked,
): StatedCommand[] {
  const usable = related.filter(({ program, clues, stated }) => {
    const { args, env = {} } = stated;
    const settings = [...args, ...Object.values(env)].join(" ");
    const selectsPart = partsNamedIn(settings, challengeNumber(id)).length > 0;
    const hasNeutralName = clues.ids.length === 0 && !clues.hasWorkload;
    const nameFits = program === byName.program || hasNeutralName;
    return nameFits && !selectsPart;
  });
  const parts = usable.flatMap(({ ids }) => ids).sort();
  if (!isNonEmpty(parts)) return [];
  const part = parts.find((other) => other > id) ?? lastItem(parts);
  return usable.filter(({ ids }) => ids.includes(part));
}

/** Returns the pick for a challenge that has no command. */
function pickUnstated(
  commands: readonly StatedCommand[],
  byName: Picked,
): Picked {
  // A program that always gets arguments or variables probably needs some here, too.
  if (byName.isForAll && alwaysGetsSettings(byName.program, commands)) {
    return { program: undefined, candidates: [] };
  }
  if (byName.candidates.length > 0) return byName;
  const program = findSharedProgram(commands);
  return program ? { program, candidates: [program], isForAll: true } : byName;
}

/** Whether a program has commands, and none of them is bare. */
function alwaysGetsSettings(
  program: string | undefined,
  commands: readonly StatedCommand[],
): boolean {
  const uses = commands.filter((command) => command.program === program);
  return uses.length > 0 && !uses.some(isBare);
}

/**
 * Returns the program that all commands start, if it may solve further challenges. For
 * that, it needs a bare command, and must not be named after a challenge.
 */
function findSharedProgram(
  commands: readonly StatedCommand[],
): string | undefined {
  const fitsAnyChallenge = commands.some((command) =>
    isBare(command) && command.clues.numbers.length === 0
  );
  return fitsAnyChallenge ? onlyItem(programsOf(commands)) : undefined;
}

function programsOf(commands: readonly StatedCommand[]): string[] {
  return [...new Set(commands.map(({ program }) => program))];
}

/** Whether a command gives its program neither arguments nor variables. */
function isBare({ stated: { args, env = {} } }: StatedCommand): boolean {
  return args.length + Object.keys(env).length === 0;
}
