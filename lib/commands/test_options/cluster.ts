/** Reads the flags of `gyre test` that choose the nodes and the number of clients. */
import { SERVICES } from "../../core/node/services.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import { UsageError } from "../../util/command_line.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { readUserText } from "../shared/user_text.ts";
import type { TestValues } from "./flags.ts";

/** Maelstrom's nodes if a command line names none. */
const DEFAULT_NODE_IDS: readonly string[] = ["n1", "n2", "n3", "n4", "n5"];
const MAX_CLIENTS = 100_000;

/**
 * Returns the ids of the nodes. As in Maelstrom, `--node-count` overrides the flags that
 * list ids, and those flags add up.
 *
 * @throws {UsageError} An id is repeated or reserved, `--nodes-file` can't be read, or
 * that file is empty and no other flag names a node.
 */
export function readNodeIds(values: TestValues): readonly string[] {
  const { node, nodes, "nodes-file": file, "node-count": count } = values;
  if (count !== undefined) {
    // Maelstrom numbers these nodes from 0, unlike its default ones.
    return Array.from({ length: count }, (_, i) => `n${i}`);
  }
  const inFile = file === undefined ? [] : readLines(file);
  const inList = nodes?.split(",") ?? [];
  const ids = [...inFile, ...inList, ...node]
    .map((id) => id.trim())
    .filter((id) => id !== "");
  checkNodeIds(ids);
  if (ids.length > 0) return ids;
  if (file === undefined) return DEFAULT_NODE_IDS;
  throw new UsageError(
    `--nodes-file has no node ids: write one id per line in ${file}`,
  );
}

function checkNodeIds(ids: readonly string[]): void {
  if (new Set(ids).size < ids.length) {
    throw new UsageError(`two nodes have the same id: ${ids.join(", ")}`);
  }
  const reserved = ids.find((id) => isClient(id) || SERVICES.has(id));
  if (reserved !== undefined) {
    throw new UsageError(
      `a node can't have the id '${reserved}': c1, c2, … are clients, and services have their own names. Use n1, n2, …`,
    );
  }
}

function readLines(file: string): string[] {
  try {
    return readUserText(file).split("\n");
  } catch (error) {
    throw new UsageError(`--nodes-file can't be read: ${errorMessage(error)}`);
  }
}

/**
 * Parses a number of clients, such as "10", or "2n" for two per node.
 *
 * @param label The name of the value in an error.
 * @throws {UsageError} The text has another form, or asks for no clients or too many.
 */
export function parseConcurrency(
  text: string,
  nodeCount: number,
  label = "--concurrency",
): number {
  const [, digits, suffix] = /^(\d+)(n?)$/.exec(text) ?? [];
  if (digits === undefined || Number(digits) === 0) {
    throw new UsageError(
      `${label} must be a number of clients, such as 10, or 2n for two per node, not '${text}'`,
    );
  }
  const clients = Number(digits) * (suffix === "n" ? nodeCount : 1);
  if (clients > MAX_CLIENTS) {
    throw new UsageError(
      `${label} must be at most ${MAX_CLIENTS} clients, not ${clients}`,
    );
  }
  return clients;
}
