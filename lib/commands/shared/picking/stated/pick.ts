/** Weighs a repository's own commands against the names of its files. */
import { partsNamedIn, type PathClues } from "../path_clues.ts";
import { type Picked, preferring, type Stated } from "../pick_program.ts";

/** A `maelstrom test` command whose program is in the repository. */
export interface Statement {
  program: string;
  clues: PathClues;
  /** The challenges that it may mean. They all have the same workload. */
  ids: string[];
  /** Whether it is in a README, where it may be copied from the challenge's page. */
  isProse: boolean;
  /** Whether only running the file would tell its arguments or variables. */
  isSkipped: boolean;
  stated: Stated;
}

/**
 * Returns the pick for a challenge. That is `byName` if the commands add nothing.
 *
 * @param isExact Whether the program of `byName` is named after this very part.
 */
export function pickStated(
  id: string,
  all: readonly Statement[],
  byName: Picked,
  isExact: boolean,
): Picked {
  const named = byName.isForAll ? [] : byName.candidates;
  const agrees = ({ program }: Statement) =>
    named.length === 0 || named.includes(program);
  const mayOverrule = ({ isProse, clues: { numbers, ids } }: Statement) =>
    !isProse &&
    (isExact
      ? ids.includes(id)
      : numbers.length === 0 || numbers.includes(id[0]!));
  const related = all.filter(({ ids }) => ids[0]![0] === id[0]);
  const own = related.filter((one) =>
    idsOf(one, related).includes(id) &&
    (agrees(one) || mayOverrule(one))
  );
  const best = [
    agrees,
    (one: Statement) => !one.isProse,
    (one: Statement) => one.ids.length === 1,
  ].reduce(
    preferring,
    own.length > 0 ? own : borrowed(id, related.filter(agrees), byName),
  );
  const candidates = programsOf(best);
  if (candidates.length === 0) return unstated(all, byName);
  if (candidates.length > 1) {
    return named.length > 0 ? byName : { program: undefined, candidates };
  }
  const chosen = best.find(isBare) ?? best[0]!;
  const { program, stated, isProse, clues } = chosen;
  // A file may list every challenge for one program, whether solved or not.
  const isShared = all.some((one) =>
    one.program === program && !related.includes(one)
  );
  const hasOtherUse = isProse
    ? isShared || byName.isForAll || clues.numbers.length > 0
    : isShared && byName.isForAll === true;
  const isForAll = isBare(chosen) && hasOtherUse &&
    !clues.numbers.includes(id[0]!);
  return { program, candidates, stated, isForAll };
}

/** Tells 3d from 3e, and 5b from 5c, by the order of two different commands in one file. */
function idsOf(one: Statement, related: readonly Statement[]): string[] {
  if (one.ids.length !== 2) return one.ids;
  const keyOf = ({ program, stated }: Statement) =>
    JSON.stringify([program, stated.args, stated.env]);
  const twins = related.filter(({ ids, stated }) =>
    ids.join() === one.ids.join() &&
    stated.origin.file === one.stated.origin.file
  );
  const keys = [...new Set(twins.map(keyOf))];
  return keys.length === 2 ? [one.ids[keys.indexOf(keyOf(one))]!] : one.ids;
}

/** Returns the commands of the next harder part, or else of the hardest one. */
function borrowed(
  id: string,
  related: readonly Statement[],
  byName: Picked,
): Statement[] {
  const usable = related.filter(({ program, clues, stated: { args, env } }) => {
    const words = [...args, ...Object.values(env ?? {})].join(" ");
    return partsNamedIn(words, id[0]!).length === 0 &&
      (program === byName.program ||
        clues.ids.length === 0 && !clues.hasWorkload);
  });
  const parts = usable.flatMap(({ ids }) => ids).sort();
  const part = parts.find((other) => other > id) ?? parts.at(-1)!;
  return usable.filter(({ ids }) => ids.includes(part));
}

/** Returns the pick for a challenge that has no command. */
function unstated(
  all: readonly Statement[],
  byName: Picked,
): Picked {
  const uses = all.filter(({ program }) => program === byName.program);
  if (byName.isForAll && uses.length > 0 && !uses.some(isBare)) {
    return { program: undefined, candidates: [] };
  }
  const candidates = programsOf(all);
  const servesAll = candidates.length === 1 && byName.candidates.length === 0 &&
    all.some((one) => isBare(one) && one.clues.numbers.length === 0);
  return servesAll
    ? { program: candidates[0], candidates, isForAll: true }
    : byName;
}

function programsOf(statements: readonly Statement[]): string[] {
  return [...new Set(statements.map(({ program }) => program))];
}

/** Whether a command gives its program neither arguments nor variables. */
function isBare({ stated: { args, env = {} } }: Statement): boolean {
  return args.length + Object.keys(env).length === 0;
}
