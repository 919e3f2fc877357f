/**
 * Each mistake in `full_mistakes.ts` does harm in a scripted story, and the correct node
 * does none in the same story. So if a search misses a mistake, there was something to find.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { checkRegisters } from "../../../lib/testing/checkers/linearizability.ts";
import {
  FULL_RAFT,
  FULL_RAFT_MISTAKES,
  type FullRaftMistake,
} from "../../fixtures/raft/full_mistakes.ts";
import { plantMistake } from "../../fixtures/raft/mistakes.ts";
import { PYTHON } from "../../support/process/transcript.ts";
import { root } from "../../support/root.ts";
import { succeed } from "../../support/succeed.ts";

const STORIES = fileURLToPath(new URL("tests/fixtures/raft/stories.py", root));
const MISTAKES = Object.keys(FULL_RAFT_MISTAKES) as FullRaftMistake[];
const STALLING: readonly FullRaftMistake[] = ["never-backs-off", "keeps-vote"];
const MS_PER_SECOND = 1000;

type Harm = "stops the cluster" | "breaks linearizability";

/** A client's operation, as `stories.py` prints it. Times are in seconds. */
interface StagedOperation {
  node: string;
  request:
    | { type: "read"; key: string }
    | { type: "write"; key: string; value: number }
    | { type: "cas"; key: string; from: number; to: number };
  askedAt: number;
  /** Whether it is one of the writes that test the cluster's recovery. */
  final: boolean;
  reply?: { at: number; body: { type: string; value?: number; code?: number } };
}

for (const mistake of MISTAKES) {
  const harm: Harm = STALLING.includes(mistake)
    ? "stops the cluster"
    : "breaks linearizability";

  Deno.test(`${mistake} ${harm} in a story that the correct node survives`, async () => {
    const folder = mkdtempSync(join(tmpdir(), "gyre-staged-"));
    try {
      await assertHarms(mistake, plantMistake(mistake, folder), [harm]);
      await assertHarms(mistake, FULL_RAFT, []);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
}

/** Plays a story with the node at a path, and compares the harms. */
async function assertHarms(
  story: FullRaftMistake,
  path: string,
  expected: Harm[],
): Promise<void> {
  // -B keeps Python's cache out of the fixtures.
  const json = await succeed([PYTHON, "-B", STORIES, story, path]);
  const operations: StagedOperation[] = JSON.parse(json);
  const harms = findHarms(operations.map(toHistoryEntry));
  assertEquals(harms, expected, `${path}: ${json}`);
}

function findHarms(history: HistoryEntry[]): Harm[] {
  const outcomes = checkRegisters(history, undefined, { checkRefusals: true })
    .map(({ outcome }) => outcome);
  if (outcomes.includes("unknown")) {
    throw new Error("The checker could not decide the story's history");
  }
  const harms: Harm[] = [];
  if (outcomes.includes("fail")) harms.push("breaks linearizability");
  const finalWrites = history.filter(({ final }) => final);
  const hasRecovered = finalWrites.some(({ status }) => status === "ok");
  if (finalWrites.length > 0 && !hasRecovered) harms.push("stops the cluster");
  return harms;
}

function toHistoryEntry(
  { node, request, askedAt, final, reply }: StagedOperation,
  index: number,
): HistoryEntry {
  const entry = {
    index,
    process: `c${index}`,
    node,
    final,
    f: request.type,
    key: request.key,
    ...request.type === "write" && { value: request.value },
    ...request.type === "cas" && { value: [request.from, request.to] },
    invokedAt: askedAt * MS_PER_SECOND,
  };
  if (!reply) return { ...entry, status: "info", completedAt: Infinity };
  const completedAt = reply.at * MS_PER_SECOND;
  const { code, value } = reply.body;
  // The node sends only errors that mean that the operation had no effect.
  return code === undefined
    ? { ...entry, completedAt, status: "ok", result: value }
    : { ...entry, completedAt, status: "fail", code };
}
