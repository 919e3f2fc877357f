/** Picks the few operations that show why a register's history is not linearizable. */
import { canonical } from "../../../util/canonical.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { keyProblem, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { proofText } from "../proof_words.ts";
import {
  entriesOf,
  makesClaim,
  mayHaveWritten,
  toAccesses,
} from "./register_access.ts";
import { findCore } from "./register_core.ts";
import { valueAfter, valueBefore } from "./register_model.ts";
import { findProof, type Proof } from "./register_proof.ts";

/** A text lists at most this many operations. */
const MAX_NAMED = 12;

/**
 * Builds the problem report for a register whose history is not linearizable.
 *
 * @param stuckEntry The operation that the search could not linearize.
 * @param entries All operations on the register.
 * @param checkRefusals Whether errors and reads of `null` can be wrong.
 */
export function conflictProblem(
  stuckEntry: HistoryEntry,
  entries: NonEmpty<HistoryEntry>,
  checkRefusals: boolean,
): Problem {
  const proof = findProof(stuckEntry, entries, checkRefusals);
  return proof
    ? provenProblem(proof)
    : coreProblem(stuckEntry, entries, checkRefusals);
}

function provenProblem({ kind: proof, operations }: Proof): Problem {
  const [wrong, ...others] = operations;
  const { key } = wrong;
  const value = valueBefore(wrong);
  const text = proofText({ proof, operations, key, value });
  const stored = others.filter(({ status }) => status !== "fail");
  const values = [value, ...stored.map(valueAfter)];
  return {
    ...keyProblem("not-linearizable", operations, text, key, values),
    proof,
  };
}

/** The last resort, for a conflict that fits no kind of proof. */
function coreProblem(
  stuckEntry: HistoryEntry,
  entries: readonly HistoryEntry[],
  checkRefusals: boolean,
): Problem {
  const checked = toAccesses(entries).filter((access) =>
    mayHaveWritten(access) || makesClaim(access, checkRefusals)
  );
  const core = findCore(stuckEntry, checked);
  // The last reply that reports a value completes the contradiction.
  const [wrong = stuckEntry] = entriesOf(
    core.filter((access) => makesClaim(access, checkRefusals))
      .sort((a, b) => b.endMs - a.endMs),
  );
  const others = entriesOf(core).filter((entry) => entry !== wrong).reverse();
  const { key } = wrong;
  const names = core.length > MAX_NAMED
    ? `${core.length} of its operations`
    : `operations ${joinWithAnd(core.map(({ entry }) => `${entry.index}`))}`;
  const text = `key ${canonical(key)}: no order explains ${names}`;
  const values = [valueBefore(wrong), ...others.map(valueAfter)];
  return keyProblem("not-linearizable", [wrong, ...others], text, key, values);
}
