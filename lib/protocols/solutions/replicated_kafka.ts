/** Maelstrom's `kafka` with Raft: linearizable logs without gaps. */
import type { AnyNode } from "../../core/node/node.ts";
import { Replica, type ReplicaOptions } from "../raft/replica.ts";
import { MAX_POLLED, offsetsOf, readKeys, readSend } from "./kafka.ts";

type Command =
  | { type: "send"; key: string; msg: unknown }
  | { type: "commit_offsets"; offsets: [key: string, offset: number][] };

type Query =
  | { type: "poll"; offsets: [key: string, offset: number][] }
  | { type: "list_committed_offsets"; keys: string[] };

/**
 * Registers the handlers of `send`, `poll`, `commit_offsets` and
 * `list_committed_offsets`. Each request is a command or a query of a
 * {@linkcode Replica}.
 *
 * Requests are linearizable: every later poll contains an acknowledged message. The
 * offsets of a log are 0, 1, 2, … This needs a majority of the nodes. Without one,
 * a request fails with error 11 if it had no effect and never will have, and with
 * error 0 if that is unknown.
 */
export function replicatedKafka(
  node: AnyNode,
  options: ReplicaOptions = {},
): void {
  const logs = new Map<string, unknown[]>();
  const committed = new Map<string, number>();
  const replica = new Replica<Command, Query>(node, {
    apply(command) {
      if (command.type === "send") {
        const log = logs.get(command.key) ?? [];
        logs.set(command.key, log);
        return { offset: log.push(command.msg) - 1 };
      }
      for (const [key, offset] of command.offsets) {
        committed.set(key, Math.max(offset, committed.get(key) ?? 0));
      }
      return {};
    },
    read(query) {
      if (query.type === "poll") {
        const msgs = query.offsets.map(([key, offset]) => {
          const from = Math.max(0, offset);
          const polled = logs.get(key)?.slice(from, from + MAX_POLLED) ?? [];
          return [key, polled.map((msg, i) => [from + i, msg])] as const;
        });
        return {
          msgs: Object.fromEntries(msgs.filter(([, list]) => list.length > 0)),
        };
      }
      const known = query.keys.filter((key) => committed.has(key));
      return {
        offsets: Object.fromEntries(
          known.map((key) => [key, committed.get(key)]),
        ),
      };
    },
    save: () => [[...logs], [...committed]],
    restore(state) {
      const saved = state as [[string, unknown[]][], [string, number][]];
      logs.clear();
      committed.clear();
      for (const [key, log] of saved[0]) logs.set(key, log);
      for (const [key, offset] of saved[1]) committed.set(key, offset);
    },
  }, options);

  node.on(
    "send",
    ({ body }, limits) =>
      replica.command({ type: "send", ...readSend(body) }, limits),
  );
  node.on("commit_offsets", ({ body }, limits) => {
    const offsets = offsetsOf("commit_offsets", body["offsets"]);
    return replica.command({ type: "commit_offsets", offsets }, limits);
  });
  node.on("poll", ({ body }, limits) => {
    const offsets = offsetsOf("poll", body["offsets"]);
    return replica.read({ type: "poll", offsets }, limits);
  });
  node.on("list_committed_offsets", ({ body }, limits) => {
    const keys = readKeys(body);
    return replica.read({ type: "list_committed_offsets", keys }, limits);
  });
}
