/** Marks the source lines that called a callback wrongly, or kept a node from calling it. */
import { isFromCheck } from "../../../testing/checkers/check_name.ts";
import type { CallbackMistake } from "../../../testing/checkers/facts.ts";
import { formatCallLine } from "../../../util/call_line.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { plural } from "../../../util/plural.ts";
import { shownPath } from "../../languages/shared/program_errors.ts";
import type { TestResult } from "../../runner/result.ts";
import { listProblems } from "../analysis/problems.ts";
import type { SourceMark } from "../story/story.ts";
import { hint } from "../words/note.ts";
import { type Remark, stackMarks } from "./places.ts";
import type { StackRule } from "./rule.ts";

const AT_METHOD: Remark = {
  kind: "callback-call",
  label: "Should call the callback",
};
const AT_CALL: Remark = { kind: "callback-call", label: "Called the callback" };

/** For any other mistake, the places are only worth reading. */
const REMARKS: Readonly<Partial<Record<CallbackMistake, Remark>>> = {
  "uncalled-on-timeout": AT_METHOD,
  "uncalled-on-reply": AT_METHOD,
  "called-twice": AT_CALL,
  "called-early": AT_CALL,
  "wrong-argument": AT_CALL,
  "scan-fails": { kind: "callback-call", label: "The scan ended here" },
};

/** The rule for the lines that the watch of a node's callbacks has recorded. */
export const CALLBACK_LINES: StackRule = {
  risks: (result) => [
    ...hint("unlogged-call", describeUnloggedCall(result)),
    ...hint("surplus-call", describeSurplusCalls(result)),
  ],
  places: ({ result }) => markCalls(result),
  hasLines: ({ result }) => markCalls(result).length > 0,
};

function markCalls(result: TestResult): SourceMark[] {
  const [{ mistake, places = [] } = {}] = listProblems(result);
  const remark = mistake && REMARKS[mistake];
  // A thread may have died before it came to a correct call.
  if (remark === undefined || result.threadError) return [];
  return places.flatMap((place) => stackMarks([place], remark));
}

/** A logger may drop lines, so a few missing ones prove no mistake. */
function describeUnloggedCall({ findings }: TestResult): string[] {
  const { nodes: [node] = [], keys: [msgId] = [] } =
    findings.find((finding) => isFromCheck(finding, "unlogged-calls")) ?? {};
  if (msgId === undefined) return [];
  const line = formatCallLine(String(msgId));
  return [
    `the log of ${node} has no "${line}", although it has the lines of later RPCs. Either the callback of that RPC was never called, or its line got lost`,
  ];
}

/** The program may call the function for another reason, so a surplus proves no mistake. */
function describeSurplusCalls({ findings }: TestResult): string[] {
  const finding = findings.find((one) => isFromCheck(one, "surplus-calls"));
  if (finding === undefined) return [];
  const { nodes: [node] = [], values: [rpcs, calls] = [], places = [] } =
    finding;
  const lines = places.map(({ file, line }) => `${shownPath(file)}:${line}`);
  const callers = lines.length > 0 ? `, from ${joinWithAnd(lines)}` : "";
  const subject = `the callback of ${plural(Number(rpcs), "RPC")}`;
  return [
    `${node} called ${subject} ${calls} times${callers}. Unless that function also has another job, a callback was called twice`,
  ];
}
