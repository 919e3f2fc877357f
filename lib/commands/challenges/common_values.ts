/** The flags that the shared pipeline reads, whichever command it runs. */
import type { Arguments, Flags } from "../../util/command_line.ts";
import type { Variable } from "../test_options/flags.ts";

/** A value is missing if the command lacks its flag, as `gyre leaks` lacks `--save`. */
export interface CommonValues {
  bin?: string | undefined;
  /** A module in `gyre sim`, and a list of modules or ids in `gyre test`. */
  node?: string | readonly string[] | undefined;
  workload?: string | undefined;
  env?: readonly Variable[];
  jobs?: number | undefined;
  json?: boolean;
  verbose?: boolean;
  save?: boolean;
  watch?: boolean;
}

/**
 * Returns the values of the common flags. The cast is safe because all commands give
 * these flags the same types, which the generic type `Flags` can't express.
 */
export function commonValues<T extends Flags>(
  { values }: Arguments<T>,
): CommonValues {
  return values as CommonValues;
}
