/**
 * Creates the value of the option `elections`. Only this value leads to the code
 * of election runs, so a bundle that never uses them omits that code.
 */
import { DEFAULT_ELECTION_MS } from "../elections/draw_plan.ts";
import { checkFunction } from "../unit/check_options.ts";
import { type ElectionParts, Elections } from "./engine/elections.ts";
import type { ElectionOptions, ForcedElections } from "./options.ts";
import {
  type Checks,
  objectWithFields,
  trueOrFalse,
  wholeNumber,
} from "./value_checks.ts";

type Connect = (parts: ElectionParts) => Elections;

const connectors = new WeakMap<ForcedElections, Connect>();

const ELECTION_CHECKS: Checks<ElectionOptions> = {
  write: checkFunction,
  read: checkFunction,
  overwrite: checkFunction,
  cas: checkFunction,
  restarts: trueOrFalse,
  electionMs: wholeNumber(1, 1e9),
};

/**
 * Returns a value for {@linkcode SimulationOptions.elections}. Any number of
 * simulations can share it.
 *
 * @param options The workload's operations, and the time for an election.
 * @throws {TypeError} An option is unknown, or an operation is no function.
 * @throws {RangeError} `electionMs` is not a positive whole number.
 */
export function forceElections(options: ElectionOptions): ForcedElections {
  objectWithFields(ELECTION_CHECKS, ["write", "read"])(options, "elections");
  const { electionMs = DEFAULT_ELECTION_MS, ...others } = options;
  const forced = Object.freeze({ electionMs });
  connectors.set(
    forced,
    (parts) => new Elections({ ...others, electionMs }, parts),
  );
  return forced;
}

/**
 * Returns the driver of a simulation's election run, if its options ask for one.
 *
 * @throws {TypeError} The option doesn't come from {@linkcode forceElections}.
 */
export function connectElections(parts: ElectionParts): Elections | undefined {
  const { elections } = parts.options;
  if (elections === undefined) return undefined;
  const connect = connectors.get(elections);
  if (connect === undefined) {
    throw new TypeError("'elections' must be a result of forceElections()");
  }
  return connect(parts);
}
