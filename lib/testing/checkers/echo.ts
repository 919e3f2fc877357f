/** The checker for echoes. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import { finding, problem } from "./finding.ts";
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
  const echoes = history.filter((entry) =>
    entry.f === f && entry.status === "ok"
  );
  const refused = history.filter((entry) =>
    !refusable && entry.f === f && entry.status === "fail" &&
    entry.code !== ErrorCode.malformedRequest
  );
  const problems = [
    ...echoes
      .filter(({ value, result }) => canonical(value) !== canonical(result))
      .map((echo) =>
        problem(
          "wrong-value",
          [echo],
          `operation ${echo.index}: ${canonical(echo.value)} came back as ${
            canonical(echo.result)
          }`,
          { values: [echo.result, echo.value] },
        )
      ),
    ...refused.map((echo) =>
      problem(
        "unavailable",
        [echo],
        `operation ${echo.index}: ${
          canonical(echo.value)
        } was refused with error ${echo.error}`,
      )
    ),
  ];
  return finding("echo", problems, `${echoes.length} echoes`);
}
