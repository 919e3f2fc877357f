/** The checker for transactions over registers. */
import {
  type Anomaly,
  type ConsistencyModel,
  prohibitedBy,
} from "./consistency.ts";
import { toFindings } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { noFinalRead } from "./reads.ts";
import { indexReaders, listAccesses } from "./txn/accesses.ts";
import { selectCheckable } from "./txn/checkable.ts";
import { Checklist } from "./txn/checklist.ts";
import { findLostUpdates } from "./txn/lost_updates.ts";
import { writesByVersion } from "./txn/operations.ts";
import { inferDependencies } from "./txn/register_dependencies.ts";
import { checkReads, type ReadContext } from "./txn/register_reads.ts";
import { addSessionOrders, findMissedOwnWrites } from "./txn/sessions.ts";
import { compareFinalReads, orderByData } from "./txn/version_orders.ts";

/** Options of {@linkcode checkTransactions}. */
export interface TransactionsOptions {
  /**
   * The consistency models to check. They replace the default requirements, which
   * are that transactions are read committed, that nodes never forget values they
   * have confirmed or read, and that all nodes agree in the end.
   */
  consistencyModels?: readonly ConsistencyModel[];
  /**
   * Whether to add strict serializability to the default requirements. Ignored if
   * `consistencyModels` is set.
   *
   * @default {false}
   */
  strictSerializable?: boolean;
  /**
   * Whether the default requirements include that a node never forgets a value that
   * it has confirmed or read.
   *
   * @default {true}
   */
  ownWrites?: boolean;
  /**
   * Whether to report only what Maelstrom's checker, Elle, finds. Elle accepts
   * values that nobody wrote and some `internal` anomalies, and doesn't order
   * values by real time.
   *
   * @default {false}
   */
  likeElle?: boolean;
}

/**
 * `incompatible-order` applies only to lists, and `non-repeatable-read` is reported
 * as `internal`.
 */
const ANOMALIES_WITHOUT_OWN_CHECK: readonly Anomaly[] = [
  "incompatible-order",
  "non-repeatable-read",
];

/**
 * Checks transactions (`txn`) whose operations are `["r", key, value]` and
 * `["w", key, value]`. Keys to which the same value is written twice are not checked.
 *
 * These checks apply to every consistency model, but `likeElle` skips `unwritten`,
 * and checks `internal` only for models that imply read-atomic:
 * - `shape`: the reply has the requested operations, with values for the reads.
 * - `internal`: a transaction reads its own earlier writes.
 * - `unwritten`: a read returns `null` or a value that was written before.
 *
 * These checks depend on the consistency model. The names are Elle's:
 * - `internal`: a transaction reads the same value of a key each time.
 * - `G1a`: no read returns a value written by a failed transaction.
 * - `G1b`: no read returns an intermediate value, which its writer overwrote later in
 *   the same transaction.
 * - `lost-update`: no two transactions overwrite the same value after reading it.
 * - `G0`, `G1c`, `G-single-item`, `G-nonadjacent-item`, `G2-item`, and the same
 *   with `-process` or `-realtime`: there is no such cycle of dependencies.
 *
 * These checks apply only if `consistencyModels` is not set:
 * - `own-writes`: until it restarts, a node reads the values that it has confirmed,
 *   or later ones.
 * - `monotonic`: until it restarts, a node doesn't return to an earlier value.
 * - `agreement`: the final reads of all nodes are equal.
 *
 * The checker derives the order of a key's values from transactions that read one
 * value and wrote another, and from the final reads. The `monotonic` check adds the
 * order in which each node read the values. Strict serializability adds real-time
 * order. Only a committed transaction's last write to a key creates dependencies.
 *
 * Promise: A reply repeats the steps, and the transactions keep the consistency
 * model.
 * Source: docs/reference/requests.md#txn-rw-register
 *
 * Promise: In the simulator, all nodes agree in the end.
 * Source: docs/nodes/testing.md#checks
 *
 * @param history The `txn` operations. Final transactions must be read-only.
 * @param options The guarantees to check.
 * @throws {RangeError} `consistencyModels` contains a name that is not a
 * {@linkcode ConsistencyModel}.
 */
export function checkTransactions(
  history: readonly HistoryEntry[],
  options: TransactionsOptions = {},
): Finding[] {
  const { strictSerializable, consistencyModels, likeElle = false } = options;
  const defaultModel = strictSerializable
    ? "strict-serializable"
    : "read-committed";
  const prohibited = prohibitedBy(consistencyModels ?? [defaultModel]);
  const { all, committed, possiblyCommitted, malformed, unchecked } =
    selectCheckable(history, isValidReadResult);
  const passText = `${committed.length} transactions`;
  const accesses = committed.flatMap(listAccesses);
  const readers = indexReaders(accesses);
  const context: ReadContext = {
    writes: writesByVersion(all),
    readers,
    prohibited,
    likeElle,
  };

  const checklist = createChecklist(context);
  checklist.addAll("shape", malformed);
  for (const entry of committed) checkReads(entry, context, checklist);
  if (prohibited.has("lost-update")) {
    checklist.addAll("lost-update", findLostUpdates(committed));
  }

  const { agreed, disagreements } = compareFinalReads(accesses);
  const orders = orderByData(accesses, agreed);
  let agreementFindings: Finding[] = [];
  const usesDefaultRequirements = consistencyModels === undefined;
  if (usesDefaultRequirements && options.ownWrites !== false) {
    checklist.enable("own-writes", "monotonic");
    // `addSessionOrders` mutates `orders`, so it must run before the steps below.
    const reversals = addSessionOrders(accesses, orders);
    checklist.addAll("monotonic", reversals);
    checklist.addAll("own-writes", findMissedOwnWrites(accesses, orders));
  }
  if (usesDefaultRequirements) {
    agreementFindings = committed.some(({ final }) => final)
      ? toFindings("agreement", disagreements, passText)
      : noFinalRead("agreement");
  }

  const dependencies = inferDependencies(
    accesses,
    possiblyCommitted,
    orders,
    context,
  );
  for (const cycle of dependencies.findCycles(possiblyCommitted, prohibited)) {
    checklist.add(cycle.anomaly, cycle.problem);
  }
  return [
    ...checklist.toFindings(passText),
    ...agreementFindings,
    ...unchecked,
  ];
}

/** A register may hold any JSON value, so only a missing result is invalid. */
function isValidReadResult(value: unknown): boolean {
  return value !== undefined;
}

function createChecklist({ prohibited, likeElle }: ReadContext): Checklist {
  const checklist = new Checklist();
  checklist.enable("shape");
  // Elle has no `unwritten` check, and checks `internal` only if a model prohibits it.
  if (!likeElle) checklist.enable("internal", "unwritten");
  for (const anomaly of prohibited) {
    if (!ANOMALIES_WITHOUT_OWN_CHECK.includes(anomaly)) {
      checklist.enable(anomaly);
    }
  }
  return checklist;
}
