/** Weighs a repository's own commands against the names of its files. */
import { isSameList } from "../../../../util/is_same_list.ts";
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../../util/non_empty.ts";
import { narrowDown, onlyItem } from "../narrow_down.ts";
import {
  challengeNumber,
  partsNamedIn,
  type PathClues,
} from "../path_clues.ts";
import type { Picked, Stated } from "../pick_program.ts";

/** A `maelstrom test` command whose program is in the repository. */
export interface Statement {
  program: string;
  clues: PathClues;
  /** The challenges that it may mean. They all have the same workload. */
  ids: NonEmpty<string>;
  /** Whether it is in a README, where it may be copied from the challenge's page. */
  isProse: boolean;
  /** Whether only running the file would tell its arguments or variables. */
  isSkipped: boolean;
  stated: Stated;
}

/**
 * Returns the pick for a challenge. That is `byName` if the commands add nothing.
 *
 * @param options.isExact Whether the program of `byName` is named after this very part.
 */
export function pickStated(
  id: string,
  all: readonly Statement[],
  byName: Picked,
  { isExact }: { isExact: boolean },
): Picked {
  const number = challengeNumber(id);
  const named = byName.isForAll ? [] : byName.candidates;
  const agrees = ({ program }: Statement) =>
    named.length === 0 || named.includes(program);
  const related = all.filter(({ ids }) => challengeNumber(ids[0]) === number);
  const own = related.filter((statement) =>
    refineIds(statement, related).includes(id) &&
    (agrees(statement) || mayOverruleName(statement, id, isExact))
  );
  const usable = own.length > 0
    ? own
    : borrowFromOtherPart(id, related.filter(agrees), byName);
  const best = narrowDown(usable, [
    agrees,
    ({ isProse }) => !isProse,
    ({ ids }) => ids.length === 1,
  ]);
  if (!isNonEmpty(best)) return pickUnstated(all, byName);
  const candidates = programsOf(best);
  if (candidates.length > 1) {
    return named.length > 0 ? byName : { program: undefined, candidates };
  }
  const chosen = best.find(isBare) ?? best[0];
  const { program, stated } = chosen;
  const isShared = all.some((statement) =>
    statement.program === program && !related.includes(statement)
  );
  const isForAll = isBare(chosen) && !chosen.clues.numbers.includes(number) &&
    hasOtherUse(chosen, byName, isShared);
  return { program, candidates, stated, isForAll };
}

/** A script or a recipe may name another program than the file names suggest, unless that has a less fitting name. */
function mayOverruleName(
  { isProse, clues: { numbers, ids } }: Statement,
  id: string,
  isExact: boolean,
): boolean {
  if (isProse) return false;
  if (isExact) return ids.includes(id);
  return numbers.length === 0 || numbers.includes(challengeNumber(id));
}

/**
 * A file may list every challenge for one program, whether solved or not. That is
 * likelier in a README, whose commands may be copied from the challenges' pages.
 *
 * @param isShared Whether commands for other workloads start the same program.
 */
function hasOtherUse(
  { isProse, clues }: Statement,
  { isForAll = false }: Picked,
  isShared: boolean,
): boolean {
  if (isProse) return isShared || isForAll || clues.numbers.length > 0;
  return isShared && isForAll;
}

/** Tells 3d from 3e, and 5b from 5c, by the order of two different commands in one file. */
function refineIds(
  statement: Statement,
  related: readonly Statement[],
): string[] {
  const { ids, stated: { origin } } = statement;
  if (ids.length !== 2) return ids;
  const twins = related.filter((other) =>
    isSameList(other.ids, ids) && other.stated.origin.file === origin.file
  );
  const commands = [...new Set(twins.map(commandKey))];
  if (commands.length !== 2) return ids;
  const position = commands.indexOf(commandKey(statement));
  return ids.slice(position, position + 1);
}

function commandKey({ program, stated }: Statement): string {
  return JSON.stringify([program, stated.args, stated.env]);
}

/** Returns the commands of the next harder part, or else of the hardest one. */
function borrowFromOtherPart(
  id: string,
  related: readonly Statement[],
  byName: Picked,
): Statement[] {
  const usable = related.filter(({ program, clues, stated: { args, env } }) => {
    const settings = [...args, ...Object.values(env ?? {})].join(" ");
    const selectsPart = partsNamedIn(settings, challengeNumber(id)).length > 0;
    const hasNeutralName = clues.ids.length === 0 && !clues.hasWorkload;
    return !selectsPart && (program === byName.program || hasNeutralName);
  });
  const parts = usable.flatMap(({ ids }) => ids).sort();
  if (!isNonEmpty(parts)) return [];
  const part = parts.find((other) => other > id) ?? lastItem(parts);
  return usable.filter(({ ids }) => ids.includes(part));
}

/** Returns the pick for a challenge that has no command. */
function pickUnstated(all: readonly Statement[], byName: Picked): Picked {
  const uses = all.filter(({ program }) => program === byName.program);
  // A program that always gets arguments or variables probably needs some here, too.
  if (byName.isForAll && uses.length > 0 && !uses.some(isBare)) {
    return { program: undefined, candidates: [] };
  }
  const program = onlyItem(programsOf(all));
  const isGeneral = (statement: Statement) =>
    isBare(statement) && statement.clues.numbers.length === 0;
  if (program && byName.candidates.length === 0 && all.some(isGeneral)) {
    return { program, candidates: [program], isForAll: true };
  }
  return byName;
}

function programsOf(statements: readonly Statement[]): string[] {
  return [...new Set(statements.map(({ program }) => program))];
}

/** Whether a command gives its program neither arguments nor variables. */
function isBare({ stated: { args, env = {} } }: Statement): boolean {
  return args.length + Object.keys(env).length === 0;
}
