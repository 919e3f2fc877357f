/** Maelstrom's `lin-kv`: a linearizable key-value store. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import type { Body } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";
import {
  Replica,
  type ReplicaOptions,
  type StateMachine,
} from "../raft/replica.ts";

/**
 * The time after which a replica stops retrying and reports that it is unavailable.
 * Maelstrom's `lin-kv` clients time out after 1 s at the earliest. A timed-out
 * operation may take effect at any later time, which slows down the linearizability
 * checker, so it is better to return a definite error first. The value leaves room
 * for the last attempt, which may start up to 40 ms after this limit.
 */
const UNAVAILABLE_AFTER_MS = 940;

type Command =
  | { type: "write"; key: unknown; value: unknown }
  | { type: "cas"; key: unknown; from: unknown; to: unknown; create: boolean };

interface Query {
  key: unknown;
}

/**
 * Registers the handlers of `read`, `write` and `cas`. `cas` accepts
 * `create_if_not_exists`. Keys and values can be any JSON values.
 *
 * Operations are linearizable: each operation takes effect atomically between its
 * request and its reply. Writes go through the log of a {@linkcode Replica}. For a
 * read, the leader only confirms with a majority that it is still the leader.
 *
 * Progress requires a majority of the nodes. Without a majority, an operation fails
 * with `temporarilyUnavailable` if it can never take effect, or with `timeout` if
 * its outcome is unknown.
 */
export function linKv(node: AnyNode, options: ReplicaOptions = {}): void {
  const replica = new Replica(node, createRegisters(), {
    ...options,
    unavailableAfterMs: options.unavailableAfterMs ?? UNAVAILABLE_AFTER_MS,
  });

  node.on("read", async ({ body }, limits) => ({
    value: await replica.read({ key: requireField(body, "key") }, limits),
  }));
  node.on("write", async ({ body }, limits) => {
    const key = requireField(body, "key");
    const value = requireField(body, "value");
    await replica.command({ type: "write", key, value }, limits);
    return {};
  });
  node.on("cas", async ({ body }, limits) => {
    const command: Command = {
      type: "cas",
      key: requireField(body, "key"),
      from: requireField(body, "from"),
      to: requireField(body, "to"),
      create: body["create_if_not_exists"] === true,
    };
    await replica.command(command, limits);
    return {};
  });
}

/** Creates the key-value state machine that Raft replicates. */
function createRegisters(): StateMachine<Command, Query> {
  /** The values, by the canonical JSON of their keys. */
  let registers = new Map<string, unknown>();

  function requireValue(keyJson: string): unknown {
    if (registers.has(keyJson)) return registers.get(keyJson);
    throw new RpcError(
      ErrorCode.keyDoesNotExist,
      `key ${keyJson} does not exist`,
    );
  }

  return {
    apply(command) {
      const keyJson = canonical(command.key);
      if (command.type === "write") {
        registers.set(keyJson, command.value);
        return;
      }
      const createsKey = command.create && !registers.has(keyJson);
      if (!createsKey) {
        checkCasPrecondition(requireValue(keyJson), command.from);
      }
      registers.set(keyJson, command.to);
    },
    read: ({ key }) => requireValue(canonical(key)),
    save: () => [...registers],
    restore(state) {
      registers = new Map(state as [key: string, value: unknown][]);
    },
  };
}

/**
 * Throws `preconditionFailed` unless a register's value equals the value that a
 * `cas` expects.
 */
function checkCasPrecondition(value: unknown, expected: unknown): void {
  const actualJson = canonical(value);
  const expectedJson = canonical(expected);
  if (actualJson === expectedJson) return;
  throw new RpcError(
    ErrorCode.preconditionFailed,
    `the current value is ${actualJson}, not ${expectedJson}`,
  );
}

function requireField(body: Body, name: string): unknown {
  if (Object.hasOwn(body, name)) return body[name];
  throw new RpcError(
    ErrorCode.malformedRequest,
    `${body.type}: '${name}' is missing`,
  );
}
