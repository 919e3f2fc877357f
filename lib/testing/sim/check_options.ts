/**
 * Validates the options of a simulation, which may come from plain JavaScript
 * or from a link.
 */
import { OptionError } from "../util/option_error.ts";
import { checkNames } from "../../util/check_names.ts";
import { show } from "../../core/rpc/message.ts";
import {
  checkFunction,
  checkObject,
  NODE_OPTIONS,
} from "../unit/check_options.ts";
import { MIN_ELECTION_NODES } from "../elections/draw_plan.ts";
import * as WORKLOADS from "./workloads.ts";
import {
  type FullSimulationOptions,
  type RunLimit,
  SIMULATION_DEFAULTS,
  type SimulationOptions,
} from "./options.ts";
import { checkFaults } from "./check_faults.ts";
import { DISTRIBUTIONS, type Latency } from "../maelstrom/latency.ts";
import type { NetworkOptions } from "./cluster/network.ts";
import type { BytesOptions } from "./cluster/bytes_options.ts";
import { TOPOLOGY_SHAPES } from "../maelstrom/topology.ts";
import {
  between,
  checkFields,
  checkList,
  type Checks,
  objectWithFields,
  oneOf,
  orFunction,
  trueOrFalse,
  wholeNumber,
} from "./value_checks.ts";

const checkDuration = between(0, 1e12, "from 0 to 1e12 ms");
const checkByteLimit = between(0, Infinity, "from 0");

const LATENCY_CHECKS: Checks<Latency> = {
  distribution: oneOf(DISTRIBUTIONS),
  meanMs: between(0, Number.MAX_VALUE, "from 0"),
};
const checkLatency = objectWithFields(
  LATENCY_CHECKS,
  Object.keys(LATENCY_CHECKS),
);
/** Errors name these options without the prefix "network.". */
const NETWORK_CHECKS: Checks<NetworkOptions> = {
  latency: (value) => checkLatency(value, "latency"),
  clientLatency: (value) => checkLatency(value, "clientLatency"),
};

/** The checks of {@linkcode BytesOptions}. */
const BYTES_CHECKS: Checks<BytesOptions> = {
  lines: checkFunction,
  maxLineBytes: checkByteLimit,
  maxOutputBytes: checkByteLimit,
};

/**
 * The check for each option. {@linkcode checkSelections} checks the entries of
 * `onlyFaults` and `onlyOperations` later, once the faults are planned.
 */
const SIMULATION_CHECKS: Checks<SimulationOptions> = {
  seed: wholeNumber(0),
  nodes: wholeNumber(1, 10_000), // more would exhaust the memory
  setUp: checkFunction,
  nodeOptions: checkNodeOptions,
  nodeClass: checkFunction,
  services: checkFunction,
  network: objectWithFields(NETWORK_CHECKS),
  bytes: objectWithFields(BYTES_CHECKS),
  faults: checkFaults,
  needs: wholeNumber(1),
  crashes: oneOf(["all", "minority"]),
  recoveryMs: checkDuration,
  workload: orFunction(checkWorkload),
  topology: oneOf(TOPOLOGY_SHAPES),
  operations: wholeNumber(0),
  burst: wholeNumber(1),
  clients: wholeNumber(1, 100_000),
  clientsPerNode: wholeNumber(1, 1000),
  durationMs: checkDuration,
  clientTimeoutMs: checkDuration,
  quietMs: checkDuration,
  checks: orFunction(checkUserChecks),
  checksSnapshots: trueOrFalse,
  elections: checkObject,
  onlyFaults: checkList,
  onlyOperations: checkList,
  onTrace: checkFunction,
  onLog: checkFunction,
  maxEvents: wholeNumber(1),
  interventions: checkList,
};

/**
 * Checks a simulation's options.
 *
 * @throws {TypeError} An option is unknown, or is not the object, list or
 *   function that it must be, or `elections` lacks a workload.
 * @throws {RangeError} An option that takes a number or one of several names
 *   has an invalid value, or `nodes` is too low for `needs` or `elections`.
 */
export function checkOptions(options: SimulationOptions): void {
  if (typeof options !== "object" || options === null) {
    const actual = show(options);
    throw new TypeError(
      `a simulation needs options, such as { seed: 1, setUp, workload: echoWorkload }, got ${actual}`,
    );
  }
  const rules = { checks: SIMULATION_CHECKS, required: ["seed", "setUp"] };
  checkFields(options, rules, "a simulation");
  const { nodes = SIMULATION_DEFAULTS.nodes, needs = 1 } = options;
  if (needs > nodes) {
    throw new RangeError(
      `'needs' must be at most 'nodes', ${nodes}, got ${needs}`,
    );
  }
  if (options.elections === undefined) return;
  if (options.workload === undefined) {
    throw new TypeError(
      "'elections' needs a 'workload', which sends and checks its operations",
    );
  }
  if (nodes < MIN_ELECTION_NODES) {
    throw new RangeError(
      `'nodes' must be at least ${MIN_ELECTION_NODES} with 'elections', got ${nodes}`,
    );
  }
}

function checkNodeOptions(value: unknown, name: string): void {
  checkObject(value, name);
  if ("clock" in value) {
    throw new TypeError(
      `'${name}' can't contain 'clock': simulated nodes have a virtual clock`,
    );
  }
  checkNames(value, NODE_OPTIONS, `'${name}'`);
}

function checkUserChecks(checks: unknown, name: string): void {
  checkList(checks, name);
  checks.forEach((userCheck, i) => {
    checkObject(userCheck, `${name}[${i}]`);
    checkFunction(userCheck["check"], `${name}[${i}].check`);
  });
}

/**
 * Checks a workload.
 *
 * @throws {TypeError} The workload is not an object, or lacks a required method.
 */
export function checkWorkload(workload: unknown): void {
  if (typeof workload !== "object" || workload === null) {
    const suggestions = suggestExports(String(workload)).join(", ");
    const actual = show(workload);
    throw new TypeError(
      `'workload' must be an object, such as the export ${suggestions} of @gyre/node/sim, got ${actual}`,
    );
  }
  for (const method of ["generate", "request", "check"]) {
    checkFunction(Reflect.get(workload, method), `workload.${method}`);
  }
}

/**
 * Suggests the export that matches a workload's name, such as `linKvWorkload`
 * for "lin-kv". Returns all workload exports if none matches.
 */
function suggestExports(name: string): string[] {
  const camelCase = name.replace(
    /-(\w)/g,
    (_, letter: string) => letter.toUpperCase(),
  );
  const match = `${camelCase}Workload`;
  return Object.hasOwn(WORKLOADS, match) ? [match] : Object.keys(WORKLOADS);
}

/** The numbers of a simulation's planned faults and operations. */
interface PlannedCounts {
  faultCount: number;
  operationCount: number;
}

/**
 * Checks the options that select some of the planned faults and operations.
 *
 * @throws {OptionError} An entry of `onlyFaults` or `onlyOperations` is not the
 *   index of a planned fault or operation.
 */
export function checkSelections(
  { onlyFaults = [], onlyOperations = [] }: FullSimulationOptions,
  { faultCount, operationCount }: PlannedCounts,
): void {
  checkIndexes(onlyFaults, "onlyFaults", faultCount, "faults");
  checkIndexes(onlyOperations, "onlyOperations", operationCount, "operations");
}

function checkIndexes(
  indexes: readonly number[],
  name: string,
  count: number,
  noun: string,
): void {
  const invalid = indexes.find((index) =>
    !Number.isInteger(index) || index < 0 || index >= count
  );
  if (invalid === undefined) return;
  const existing = count === 0 ? `no ${noun}` : `${noun} 0 to ${count - 1}`;
  throw new OptionError(name, `has ${invalid}, but there are ${existing}`);
}

/** Throws a `RangeError` if a limit's step or time is `NaN`. */
export function checkRunLimit(limit: RunLimit): void {
  for (const name of ["step", "atMs"] as const) {
    if (Number.isNaN(limit[name])) {
      throw new RangeError(`'${name}' must be a number, got NaN`);
    }
  }
}
