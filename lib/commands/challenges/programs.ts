/** Chooses the program for each challenge from the folder of `--bin`. */
import { CHALLENGES } from "../../maelstrom/challenges.ts";
import { programsIn } from "../../runtimes/programs.ts";
import { NotOneProgram } from "../../runtimes/shared/toolchain.ts";
import { sourceAt } from "../../runtimes/source.ts";
import { UsageError } from "../../util/command_line.ts";
import { quoted } from "../../util/shell.ts";
import { type Picked, pickProgram } from "./pick_program.ts";

/**
 * Prepares the program for a single challenge. It picks one only if the folder's own tools can't.
 *
 * @param prepare Throws {@linkcode NotOneProgram} for source with several programs.
 * @throws {UsageError} The program is unclear.
 */
export async function withProgramFor<Task>(
  id: string | undefined,
  bin: string,
  prepare: (program: string) => Promise<Task>,
  warn: (text: string) => void,
): Promise<Task> {
  const programs = id && CHALLENGES.has(id) ? programsIn(bin) : [];
  if (programs.length === 0) return await prepare(bin);
  const picked = pickProgram(id!, bin, programs);
  try {
    if (sourceAt(bin)) {
      const task = await prepare(bin);
      if (programs.length > 1 && picked.program !== undefined) {
        warn(
          `this is the default program of ${bin}. For the one named after challenge ${id}, use --bin ${
            quoted(picked.program)
          }`,
        );
      }
      return task;
    }
  } catch (error) {
    if (!(error instanceof NotOneProgram)) throw error;
  }
  const program = programs.length === 1 ? programs[0] : picked.program;
  if (program === undefined) {
    const { candidates } = picked;
    throw new UsageError(
      candidates.length > 0
        ? `--bin: the program for challenge ${id} is unclear: ${
          choose(candidates)
        }`
        : `--bin: no program in ${bin} is named after challenge ${id}: ${
          choose(programs)
        }`,
    );
  }
  warn(`the program for challenge ${id} is ${program}`);
  return await prepare(program);
}

/** The programs of a table. */
export interface Programs {
  /** The program for each challenge, in their order. */
  picks: Picked[];
  /** The programs that `all` neither runs nor offers as candidates. */
  others: string[];
}

/**
 * Chooses the programs for several challenges.
 *
 * @param named The challenges as the user has typed them, possibly with "all".
 * @throws {UsageError} No challenge has a program.
 */
export function programsFor(
  ids: readonly string[],
  named: readonly string[],
  bin: string,
): Programs {
  const programs = programsIn(bin);
  const byName = ids.map((id) => pickProgram(id, bin, programs));
  const hasNames = byName.some(({ candidates }) => candidates.length > 0);
  if (programs.length > 1 && !hasNames && !sourceAt(bin)) {
    throw new UsageError(
      `--bin: no program in ${bin} is named after these challenges: ${
        choose(programs)
      }`,
    );
  }
  // The only program gets each challenge that the user has named.
  const isOnly = (id: string) =>
    !hasNames || programs.length === 1 && named.includes(id);
  const only = sourceAt(bin) ? bin : programs[0] ?? bin;
  const picks = ids.map((id, i) =>
    isOnly(id) ? { program: only, candidates: [only] } : byName[i]!
  );
  const others = programs.filter((path) =>
    !picks.some(({ candidates }) => candidates.includes(path))
  );
  return { picks, others: named.includes("all") && hasNames ? others : [] };
}

/** Asks the user to name one of some programs. */
export function choose(programs: readonly string[]): string {
  const paths = programs.map(quoted).join(", ");
  return programs.length > 1
    ? `name one of ${paths}`
    : `name ${paths} if you mean it`;
}
