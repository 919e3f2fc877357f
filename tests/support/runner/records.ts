/** Made-up parts of a test's record. */
import { scriptedKind } from "../explain/scripted_kind.ts";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import type { CausedFault } from "../../../lib/tools/runner/nemesis.ts";
import type { SentMessage } from "../../../lib/tools/runner/network.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { EMPTY_RESULT } from "../../../lib/tools/search/nodes/test_result.ts";
import { testCommand } from "../test_command.ts";

/** The fields of an operation that has timed out. */
export const SILENT = {
  status: "info",
  unanswered: "timeout",
  error: "no reply",
  completedAt: Infinity,
} as const;
/** The fields of an operation that got error 11. */
export const REFUSED = { status: "fail", code: 11, error: "busy" } as const;

/** Numbers some operations. By default, each is a read from n0 that succeeds within 1 ms. */
export function historyOf(...changes: Partial<HistoryEntry>[]): HistoryEntry[] {
  return changes.map(({ f = "read", invokedAt = 0, ...change }, index) => ({
    index,
    f,
    invokedAt,
    completedAt: invokedAt + 1,
    process: "c1.0",
    node: "n0",
    request: { type: f },
    status: "ok",
    final: false,
    ...change,
  } as HistoryEntry));
}

export function times<T>(length: number, item: T): T[] {
  return Array.from({ length }, () => item);
}

export function faultOf(
  kind: CausedFault["kind"],
  fromMs: number,
  untilMs: number,
  changes: Partial<CausedFault> = {},
): CausedFault {
  return {
    kind,
    fromUs: fromMs * 1000,
    untilUs: untilMs * 1000,
    nodes: [],
    drops: {},
    ...changes,
  };
}

export function messageOf(
  src: string,
  dest: string,
  body: object = { type: "a" },
  changes: Partial<SentMessage> = {},
): SentMessage {
  return {
    sentUs: 0,
    src,
    dest,
    line: JSON.stringify({ src, dest, body }),
    ...changes,
  };
}

export function resultOf(changes: Partial<TestResult> = {}): TestResult {
  const dataKind = scriptedKind(changes.history ?? []);
  return { ...EMPTY_RESULT, outcome: "valid", dataKind, ...changes };
}

const optionsByLine = new Map<string, TestOptions>();

/** Returns the options of `gyre test` for some arguments. */
export function optionsOf(
  line: string,
  changes: Partial<TestOptions> = {},
): TestOptions {
  const options = optionsByLine.get(line) ??
    { ...testCommand(line.split(" ")).options, seed: 1 };
  optionsByLine.set(line, options);
  return { ...options, ...changes };
}
