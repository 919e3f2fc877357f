/** Reads the export `settings` of a workload's file, which states the options of its exercise. */
import { WorkloadError } from "../../tools/modules/workload_error.ts";
import { SCRIPT_FAULTS } from "../../tools/runner/script.ts";
import {
  listOf,
  oneOf,
  parseWithoutHelp,
  UsageError,
} from "../../util/command_line.ts";
import { isObject } from "../../util/is_object.ts";
import { didYouMean } from "../../util/suggest.ts";
import { parseConcurrency, readNodeIds } from "./cluster.ts";
import { SAVED_FLAGS, TEST } from "./flags.ts";

const NAMES: readonly string[] = [...SAVED_FLAGS, "faults"];

/** The options of an exercise. The command line overrides them. */
export interface Settings {
  /** Arguments that replace the defaults of `gyre test`. */
  defaults: readonly string[];
  /** The default of `--faults` in `gyre sim`. */
  faults: string | undefined;
}

/**
 * Checks settings, whose keys are the names of flags.
 *
 * @throws {WorkloadError} A name is unknown, or a value is wrong.
 */
export function readSettings(settings: unknown = {}): Settings {
  try {
    if (!isObject(settings)) {
      throw new UsageError('it must be an object, such as { "node-count": 3 }');
    }
    const { faults, ...flags } = settings;
    const defaults = Object.entries(flags).flatMap(toArguments);
    const { values } = parseWithoutHelp(TEST, defaults);
    parseConcurrency(values.concurrency, readNodeIds(values).length);
    const kinds = listOf(oneOf(SCRIPT_FAULTS))(String(faults ?? ""), "faults");
    return { defaults, faults: kinds.join() || undefined };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new WorkloadError(`'settings' is wrong: ${error.message}`);
  }
}

/** Writes a setting as a user would type it. A list gets commas. */
function toArguments([name, value]: [string, unknown]): string[] {
  if (!NAMES.includes(name)) {
    const advice = didYouMean(name, NAMES) || `: use ${NAMES.join(", ")}`;
    throw new UsageError(`there is no setting '${name}'${advice}`);
  }
  if (typeof value === "boolean") return value ? [`--${name}`] : [];
  return [`--${name}=${value}`];
}
