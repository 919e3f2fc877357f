/** The requests of an election run, which each workload turns into its own operations. */
import type { Operation } from "../checkers/history.ts";
import type { KeyOperations } from "../maelstrom/built_in.ts";

/** A request for one key. "write" is the key's first write, and stores the key itself. */
export type KeyRequest =
  | { kind: "write" | "read"; key: number }
  | { kind: "overwrite"; key: number; value: number }
  | { kind: "cas"; key: number; from: number; to: number };

/** Returns a workload's operation for a request, if it has one of that kind. */
export function toOperation(
  request: KeyRequest,
  operations: KeyOperations,
): Operation | undefined {
  switch (request.kind) {
    case "write":
    case "read":
      return operations[request.kind](request.key);
    case "overwrite":
      return operations.overwrite?.(request.key, request.value);
    case "cas":
      return operations.cas?.(request.key, request.from, request.to);
  }
}
