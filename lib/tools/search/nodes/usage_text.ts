/** Rewords the simulator's errors about its options for the command line. */
import { OptionError } from "../../../testing/util/option_error.ts";

/**
 * The flags of the options that only the simulator can check, because they
 * depend on the seed or the trace.
 */
const FLAGS: Readonly<Record<string, string>> = {
  onlyFaults: "--only-faults",
  onlyOperations: "--only-ops",
  lanes: "--only-nodes",
};

/**
 * Describes an `OptionError` by its flag. Returns `undefined` for other errors.
 */
export function usageText(error: unknown): string | undefined {
  if (!(error instanceof OptionError)) return undefined;
  const flag = FLAGS[error.option];
  return flag === undefined ? error.message : `${flag} ${error.problem}`;
}
