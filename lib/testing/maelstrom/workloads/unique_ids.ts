/** The workload `unique-ids`. */
import { checkIdsComparable } from "../../checkers/maelstrom_crashes.ts";
import { checkUniqueIds } from "../../checkers/unique_ids.ts";
import type { UniqueIdsProtocol } from "../../../core/node/protocols.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import { countAcknowledged } from "../built_in.ts";

const REPLIES: RepliesOf<UniqueIdsProtocol> = { generate: { id: "any" } };

/** The workload `unique-ids`: no two requests get the same id. */
export const uniqueIdsWorkload: Workload = {
  dataKind: "ids",
  generate: () => ({ f: "generate" }),
  request: () => ({ type: "generate" }),
  replies: REPLIES,
  keepsClients: true,
  result: (_, reply) => reply["id"],
  probe: () => [{ f: "generate" }],
  check: (history) => checkUniqueIds(history),
};

/** Creates the `unique-ids` workload for `gyre test`. */
export function uniqueIdsTest(): Workload {
  return {
    ...uniqueIdsWorkload,
    checkCost: 0.2, // the transaction checker costs 1
    checkForHints: checkIdsComparable,
    missingEvidence: (history) =>
      countAcknowledged(history) === 1 ? "one-id" : undefined,
    summary: (history) => `all ${countAcknowledged(history)} ids are different`,
  };
}
