/** Orders the rows of a watch's table, so that the challenge on which the user is working comes first. */
import { resolve, sep } from "node:path";
import type { Row } from "../../table/row.ts";
import type { Round } from "./round.ts";

type Past = Pick<Round, "changed" | "failed" | "passed">;

export interface RowOrder {
  /** All rows, in the order in which they start. */
  ordered: Row[];
  /** The row that runs alone before any other is built. */
  first: Row | undefined;
  /**
   * The rows that get a short search for failures. If any row has changed, the
   * unchanged rows that have passed are left out.
   */
  searched: Row[];
}

/** Rows whose source has changed come first. Within each group, rows that have failed come first. */
export function orderRows(rows: readonly Row[], past: Past): RowOrder {
  const changed = new Set(
    past.changed.flatMap((file) => findNearestRows(rows, file)),
  );
  const hasFailed = ({ id }: Row) => past.failed.includes(id);
  const hasPassed = ({ id }: Row) => past.passed.includes(id);
  const ordered = rows.toSorted((a, b) =>
    Number(changed.has(b)) - Number(changed.has(a)) ||
    Number(hasFailed(b)) - Number(hasFailed(a))
  );
  // A row that has never run may turn out to be unsolved.
  const isSolved = (row: Row) => !row.mayBeUnsolved || hasPassed(row);
  return {
    ordered,
    first: ordered.find((row) =>
      hasFailed(row) || (changed.has(row) && isSolved(row))
    ),
    searched: ordered.filter((row) =>
      changed.size === 0 || changed.has(row) || !hasPassed(row)
    ),
  };
}

/** Returns the rows whose programs share the longest path with a file. A common library is equally near to all of them. */
function findNearestRows(rows: readonly Row[], file: string): Row[] {
  const closeness = ({ program }: Row) =>
    program === undefined ? 0 : countSharedSegments(resolve(program), file);
  const best = Math.max(...rows.map(closeness));
  return rows.filter((row) => closeness(row) === best);
}

function countSharedSegments(path: string, other: string): number {
  const segments = path.split(sep);
  const otherSegments = other.split(sep);
  const end = segments.findIndex((name, index) =>
    name !== otherSegments[index]
  );
  return end === -1 ? segments.length : end;
}
