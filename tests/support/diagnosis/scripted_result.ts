/** Results of tests that are written by hand. */
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import { isInternal } from "../../../lib/testing/causes/messages/message.ts";
import type { MessageTable } from "../../../lib/testing/causes/messages/table.ts";
import type { Mark } from "../../../lib/testing/causes/pointers.ts";
import { messageAt } from "../../../lib/tools/diagnosis/message_at.ts";
import type { CausedFault } from "../../../lib/tools/runner/nemesis.ts";
import type {
  Rejection,
  SentMessage,
} from "../../../lib/tools/runner/network.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import type { Stacks } from "../../../lib/tools/runner/threads/stacks.ts";
import {
  nameMessage,
  play,
  type Run,
  type Script,
} from "../explain/scripted_run.ts";

/** Returns the result of a scripted run. It is valid unless `changes` has findings or an outcome. */
export function resultOf(
  script: Script = () => {},
  changes: Partial<TestResult> = {},
): TestResult {
  return resultOfRun(play(script), changes);
}

/** Like {@linkcode resultOf}, for a run that has been played. */
export function resultOfRun(
  run: Run,
  changes: Partial<TestResult> = {},
): TestResult {
  const table = run.table();
  const messages = table.messages.map(
    ({ src, dest, body, sentMs, arrivedMs, lost }) => {
      const line = JSON.stringify({ src, dest, body });
      const sent: SentMessage = {
        src,
        dest,
        body,
        line,
        sentUs: sentMs * 1000,
      };
      if (arrivedMs < Infinity) sent.arrivedUs = arrivedMs * 1000;
      if (lost) sent.lost = lost;
      return sent;
    },
  );
  return {
    outcome: changes.findings ? "invalid" : "valid",
    failure: undefined,
    findings: [],
    hints: [],
    rejections: [],
    causedFaults: [],
    warnings: {},
    pipeEvents: [],
    history: run.history.map((entry) => ({
      request: { type: entry.f },
      ...entry,
    })),
    dataKind: table.dataKind,
    messages,
    messageCount: messages.length,
    messagesBetweenNodes: messages.filter(isInternal).length,
    loadMs: 1000,
    elapsedMs: 1000,
    ...changes,
  };
}

/** Returns a failed finding. By default, operation 0 has a wrong value. */
export function finding(facts: Partial<Finding> = {}): Finding {
  return {
    check: "mine",
    outcome: "fail",
    text: "wrong",
    kind: "wrong-value",
    operations: [0],
    ...facts,
  };
}

export function rejection(facts: Partial<Rejection> = {}): Rejection {
  return {
    kind: "invalid-output",
    nodes: ["n0"],
    text: "n0 printed no JSON",
    line: "oops",
    ...facts,
  };
}

/** Returns the changes to a result in which n0 has crashed after 5 ms. */
export function crashed(text: string): Partial<TestResult> {
  return {
    outcome: "failed",
    failure: `n0 crashed: ${text}`,
    crash: { node: "n0", atMs: 5, text, how: "crashed" },
    pipeEvents: [{ t: 5, e: "exit", node: "n0", text }],
  };
}

export function crashFault(
  node: string,
  fromMs: number,
  untilMs: number,
): CausedFault {
  return {
    kind: "crash",
    fromUs: fromMs * 1000,
    untilUs: untilMs * 1000,
    nodes: [node],
    drops: {},
    scripted: { kind: "crash", node, at: fromMs, until: untilMs },
  };
}

export function frame(line: number, name = "f") {
  return { file: "main.go", line, name, isOwn: true };
}

/** Returns the stacks of a node whose only thread waits for a lock at line 7. */
export function lockedStacks(
  node: string,
  changes: Partial<Stacks> = {},
): Stacks {
  const waits = [{ frame: frame(7), call: "Lock", isLock: true }];
  return {
    node,
    unit: "thread",
    waits,
    threads: [[frame(7)]],
    isPartial: false,
    ...changes,
  };
}

/** Names each mark, as in "input: n1>n0 tell #4 +2", with its message's number and the number of similar ones. */
export function nameMarks(
  marks: readonly Mark[],
  table: MessageTable,
): string[] {
  return marks.map(({ m, role, alike = [] }) => {
    const more = alike.length > 0 ? ` +${alike.length}` : "";
    return `${role}: ${nameMessage(messageAt(table, m))} #${m}${more}`;
  });
}
