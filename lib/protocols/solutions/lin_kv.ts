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
 * Maelstrom's `lin-kv` clients wait for at least 1 s. An operation that times out
 * may take effect at any later time, which makes Maelstrom's check for
 * linearizability slow. A definite error within that time avoids it. The last
 * attempt begins up to 40 ms after this limit.
 */
const UNAVAILABLE_AFTER_MS = 940;

type Command =
  | { type: "write"; key: unknown; value: unknown }
  | { type: "cas"; key: unknown; from: unknown; to: unknown; create: boolean };

/**
 * Registers the handlers of `read`, `write` and `cas`. `cas` accepts
 * `create_if_not_exists`. Keys and values can be any JSON values.
 *
 * Operations are linearizable: each one takes effect at one moment between its
 * request and its reply. Writes go through the log of a {@linkcode Replica}. For a
 * read, the leader only confirms with a majority that it still leads.
 *
 * This needs a majority of the nodes. Without one, an operation fails with the error
 * `temporarilyUnavailable` if it had no effect and never will have, and with
 * `timeout` if that is unknown.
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
    const command = {
      type: "cas",
      key: requireField(body, "key"),
      from: requireField(body, "from"),
      to: requireField(body, "to"),
      create: body["create_if_not_exists"] === true,
    } as const;
    await replica.command(command, limits);
    return {};
  });
}

/** Creates the replicated state. */
function createRegisters(): StateMachine<Command, { key: unknown }> {
  /** The values, by the canonical JSON of their keys. */
  let registers = new Map<string, unknown>();

  function getValue(key: string): unknown {
    if (registers.has(key)) return registers.get(key);
    throw new RpcError(ErrorCode.keyDoesNotExist, `key ${key} does not exist`);
  }

  return {
    apply(command) {
      const key = canonical(command.key);
      if (command.type === "write") {
        registers.set(key, command.value);
        return;
      }
      const createsKey = command.create && !registers.has(key);
      if (!createsKey) checkEqual(getValue(key), command.from);
      registers.set(key, command.to);
    },
    read: ({ key }) => getValue(canonical(key)),
    save: () => [...registers],
    restore(state) {
      registers = new Map(state as [key: string, value: unknown][]);
    },
  };
}

/** Throws unless the current value of a register is the expected one. */
function checkEqual(value: unknown, expected: unknown): void {
  const current = canonical(value);
  const from = canonical(expected);
  if (current === from) return;
  throw new RpcError(
    ErrorCode.preconditionFailed,
    `the current value is ${current}, not ${from}`,
  );
}

function requireField(body: Body, name: string): unknown {
  if (Object.hasOwn(body, name)) return body[name];
  throw new RpcError(
    ErrorCode.malformedRequest,
    `${body.type}: '${name}' is missing`,
  );
}
