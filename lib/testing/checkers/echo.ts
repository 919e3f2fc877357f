/** The checker for echoes. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import { finding, type Problem, problem } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** Options of {@linkcode checkEcho}. */
export interface EchoOptions {
  /**
   * Whether a node may refuse an operation. In Maelstrom's `echo` it may not, but
   * it may send no reply. A request that the network garbled may always be refused
   * as malformed.
   *
   * @default {true}
   */
  refusable?: boolean;
}

/**
 * Checks that each operation of one kind returned its own value.
 *
 * @param history Operations of any kinds.
 * @param options Whether a node may refuse an operation.
 */
export function checkEcho(
  history: readonly HistoryEntry[],
  f = "echo",
  { refusable = true }: EchoOptions = {},
): Finding[] {
  const all = history.filter((entry) => entry.f === f);
  const echoes = all.filter(({ status }) => status === "ok");
  const problems: Problem[] = [];
  for (const echo of echoes) {
    const { index, value, result } = echo;
    const [sent, got] = [canonical(value), canonical(result)];
    if (sent === got) continue;
    const text = `operation ${index}: ${sent} came back as ${got}`;
    const values = [result, value];
    problems.push(problem("wrong-value", [echo], text, { values }));
  }
  for (const echo of refusable ? [] : all) {
    const { index, value, status, code, error } = echo;
    if (status !== "fail" || code === ErrorCode.malformedRequest) continue;
    const sent = canonical(value);
    const text = `operation ${index}: ${sent} was refused with error ${error}`;
    problems.push(problem("unavailable", [echo], text));
  }
  return finding("echo", problems, `${echoes.length} echoes`);
}
