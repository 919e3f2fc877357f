/** Checks that echo requests get their payload back unchanged. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import { type Problem, problem, toFindings } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** Options of {@linkcode checkEcho}. */
export interface EchoOptions {
  /**
   * Whether a node may answer with a definite error (status "fail"). Maelstrom's
   * `echo` workload forbids errors. Operations with an unknown outcome, such as
   * timeouts, are always allowed. So is the error `malformedRequest`, because the
   * network may have corrupted the request.
   *
   * @default {true}
   */
  refusable?: boolean;
}

/**
 * Checks that each successful operation of kind `f` returned the value that was
 * sent.
 *
 * Promise: A node returns the text that it got.
 * Source: docs/reference/requests.md#echo
 *
 * Promise: A node doesn't refuse an echo.
 * Source: docs/reference/verdicts.md#errors-and-missing-replies
 *
 * @param history The run's operations. Kinds other than `f` are ignored.
 * @param f The kind of operation to check.
 * @param options Whether a node may refuse an operation.
 */
export function checkEcho(
  history: readonly HistoryEntry[],
  f = "echo",
  { refusable = true }: EchoOptions = {},
): Finding[] {
  const echoes = history.filter((entry) => entry.f === f);
  const answered = echoes.filter(({ status }) => status === "ok");
  const mismatches = answered.filter(isMismatch).map(reportMismatch);
  const refused = refusable ? [] : echoes.filter(isRefused).map(reportRefusal);
  return toFindings(
    "echo",
    [...mismatches, ...refused],
    `${answered.length} echoes`,
  );
}

function isMismatch({ value, result }: HistoryEntry): boolean {
  return canonical(value) !== canonical(result);
}

function isRefused({ status, code }: HistoryEntry): boolean {
  return status === "fail" && code !== ErrorCode.malformedRequest;
}

function reportMismatch(echo: HistoryEntry): Problem {
  const { index, value, result } = echo;
  const sent = canonical(value);
  const text = `operation ${index}: ${sent} came back as ${canonical(result)}`;
  return problem("wrong-value", [echo], text, { values: [result, value] });
}

function reportRefusal(echo: HistoryEntry): Problem {
  const sent = canonical(echo.value);
  const text =
    `operation ${echo.index}: ${sent} was refused with error ${echo.error}`;
  return problem("unavailable", [echo], text);
}
