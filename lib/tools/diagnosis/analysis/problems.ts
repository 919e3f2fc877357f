/** Selects the problems of a run. */
import type { Finding } from "../../../testing/checkers/history.ts";
import type { TestResult } from "../../runner/result.ts";
import { exitOf } from "./node_error.ts";
import type { LoggedError } from "../../runner/log_errors.ts";

/** Returns the findings behind a test's outcome. Those that may have caused others come first. */
export function problemsOf({ findings, outcome }: TestResult): Finding[] {
  const wanted = outcome === "unknown" ? "unknown" : "fail";
  const rank = ({ kind }: Finding) => kind === "none-succeeded" ? 0 : 1;
  return findings.filter((finding) => finding.outcome === wanted).sort((a, b) =>
    rank(a) - rank(b)
  );
}

/** Returns the node whose missing reply is the first problem. */
export function silentNode(result: TestResult): string | undefined {
  const [{ kind, nodes, operations } = {}] = problemsOf(result);
  if (kind === "no-set-up") return nodes?.[0];
  return result.history.find(({ index, final, unanswered }) =>
    unanswered && (kind === "no-final-read" ? final : index === operations?.[0])
  )?.node;
}

/** Returns an error that a node has caught and logged, if a reply is missing. */
export function loggedErrorOf(
  result: TestResult,
): LoggedError & { node: string } | undefined {
  const { warnings, threadError } = result;
  const [{ kind, nodes = [] } = {}] = problemsOf(result);
  if (threadError || kind !== "no-final-read" && !silentNode(result)) {
    return undefined;
  }
  const node = [...nodes.slice(0, 1), ...Object.keys(warnings)].find((id) =>
    id in warnings
  );
  return node === undefined ? undefined : { ...warnings[node]!, node };
}

/**
 * Returns a key that identifies the kind of a failure, regardless of the
 * values, nodes and operations involved.
 */
export function natureOf(result: TestResult): string {
  const [fault] = result.rejections;
  const [finding] = problemsOf(result);
  const { kind, type, keys, values = [] } = fault ?? finding ?? {};
  const crash = finding ? "" : exitOf(result)?.text ?? result.failure ?? "";
  // Two malformed replies count as the same bug if they lack the same fields,
  // and their other values have the same types.
  const defect = kind === "malformed-reply" &&
    [type, keys, values.map((value) => value === null ? null : typeof value)];
  return JSON.stringify([crash, kind, defect])
    .replace(/0x[\da-f]+|\d+/g, "0");
}
