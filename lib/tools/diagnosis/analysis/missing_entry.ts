/** Explains a Python error about the entry of an RPC that a node has already removed. */
import { MIN_LIFETIME_MS } from "../../../testing/checkers/callback_counts.ts";
import type { Remedy } from "../../../testing/causes/detectors/cause.ts";
import { findRpc } from "../../../testing/causes/messages/find_rpc.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { findCrash } from "./node_error.ts";

/** Captures the key of a `KeyError`, if that is a number. */
const MISSING_KEY = /\bKeyError: (\d+)\b/;

/**
 * Returns the remedy if a node of the callback exercise has missed the `msg_id` of
 * an RPC in a table, and two steps could have removed it by then. Any earlier, the
 * node may never have stored the entry.
 */
export function remedyMissingEntry(result: TestResult): Remedy | undefined {
  const error = findCrash(result) ?? result.threadError;
  const [, key] = MISSING_KEY.exec(error?.text ?? "") ?? [];
  const isExercise = result.dataKind === "callbacks";
  if (error === undefined || key === undefined || !isExercise) return undefined;
  const msgId = Number(key);
  const table = tableOf(result);
  const rpc = findRpc(table, error.node, msgId);
  if (rpc === undefined) return undefined;
  const replies = table.internal.filter(({ dest, body, sentMs }) =>
    dest === error.node && body.in_reply_to === msgId && sentMs <= error.atMs
  );
  const mayHaveExpired = error.atMs - rpc.sentMs >= MIN_LIFETIME_MS;
  return mayHaveExpired || replies.length > 1
    ? { kind: "skip-removed", msgId }
    : undefined;
}
