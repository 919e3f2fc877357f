/** Creates the rows of a table, with their programs. */
import type { CommandLine, Flags } from "../../util/command_line.ts";
import type { Selection, Table } from "../challenges/selection.ts";
import type { Picked } from "../picking/pick_program.ts";
import { programsFor } from "../picking/programs.ts";
import { adviceOn } from "../picking/words.ts";
import { savedFlags } from "../saved/requests.ts";
import type { Row } from "./row.ts";
import { NO_PROGRAM, untested } from "./unsolved.ts";

/** Returns the rows, and the programs that none of them uses. Gyre guesses only where `gyre.json` has no program. */
export async function createRows<T extends Flags>(
  line: CommandLine<T>,
  { parsed, saved: file, programs }: Selection<T>,
  { ids, named }: Table,
  bin: string,
): Promise<{ rows: Row[]; others: string[] }> {
  const unsaved = ids.filter((id) => !programs.has(id));
  const hasSaved = unsaved.length < ids.length;
  const { picks, others } = await programsFor(
    unsaved,
    named,
    bin,
    line.name,
    hasSaved,
  );
  const picksById = new Map(unsaved.map((id, index) => [id, picks[index]]));
  const rows = ids.map((id): Row => {
    const options = savedFlags(line, parsed, file.entries.get(id));
    const picked = picksById.get(id);
    if (picked) return { ...createRow(id, picked, named), options };
    const saved = programs.get(id);
    return { id, program: saved?.bin, saved, options };
  });
  return { rows, others };
}

/**
 * Creates the row for a program that Gyre has picked, or failed to pick.
 * A challenge without a program affects the exit code only if the user asked for
 * it by its id, or if Gyre found candidates but couldn't choose one.
 */
function createRow(
  id: string,
  { program, candidates, stated, isForAll, isGuess }: Picked,
  named: readonly string[],
): Row {
  const isNamed = named.includes(id);
  const mayBeUnsolved = isForAll && !isNamed;
  const row = { id, program, stated, isGuess, mayBeUnsolved };
  if (program !== undefined) return row;
  if (candidates.length === 0) {
    return { ...row, ...NO_PROGRAM, isOptional: !isNamed };
  }
  const result = untested(`unclear: ${adviceOn(candidates)}`);
  return { ...row, untestedReason: "ambiguous", candidates, result };
}
