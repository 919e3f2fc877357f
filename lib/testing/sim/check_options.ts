/** Checks the options of a simulation and its interventions, by tables. */
import { OptionError } from "../../util/option_error.ts";
import { checkNames } from "../../util/check_names.ts";
import { show } from "../../core/rpc/message.ts";
import {
  checkFunction,
  checkObject,
  NODE_OPTIONS,
} from "../unit/check_options.ts";
import type { Finding } from "../checkers/history.ts";
import * as WORKLOADS from "./workloads.ts";
import type { Workload } from "../maelstrom/workload.ts";
import { SIMULATION_DEFAULTS, type SimulationOptions } from "./options.ts";
import { type Fault, FAULT_KINDS, SHAPES } from "../trace/fault.ts";
import { DISTRIBUTIONS, type Latency } from "../maelstrom/latency.ts";
import type { NetworkOptions } from "./cluster/network.ts";
import type { BytesOptions } from "./cluster/bytes_options.ts";
import type { Intervention, InterventionKind } from "./cluster/intervention.ts";
import { TOPOLOGY_SHAPES } from "../maelstrom/topology.ts";
import {
  anything,
  between,
  type Check,
  checkFields,
  type Checks,
  list,
  must,
  object,
  oneOf,
  orFunction,
  whole,
} from "./value_checks.ts";

const DURATION = between(0, 1e12, "from 0 to 1e12 ms");

const LATENCY: Checks<Latency> = {
  distribution: oneOf(DISTRIBUTIONS),
  meanMs: between(0, Number.MAX_VALUE, "from 0"),
};
const latency = object(LATENCY, Object.keys(LATENCY));
const NETWORK_OPTIONS: Checks<NetworkOptions> = {
  latency: (value) => latency(value, "latency"),
  clientLatency: (value) => latency(value, "clientLatency"),
};

/** The checks of {@linkcode BytesOptions}. */
const BYTES_OPTIONS: Checks<BytesOptions> = {
  lines: checkFunction,
  maxLineBytes: anything,
  maxOutputBytes: anything,
};

/** The checks of {@linkcode SimulationOptions}. The engine checks those that depend on the seed. */
const SIMULATION_OPTIONS: Checks<SimulationOptions> = {
  seed: whole(0),
  nodes: whole(1, 10_000), // more would exhaust the memory
  setUp: checkFunction,
  nodeOptions: checkNodeOptions,
  nodeClass: checkFunction,
  services: checkFunction,
  network: object(NETWORK_OPTIONS),
  bytes: object(BYTES_OPTIONS),
  faults: checkFaults,
  needs: whole(1),
  crashes: (value, name) => oneOf(["all", "minority"])(value ?? "all", name),
  recoveryMs: DURATION,
  workload: orFunction((value) => checkWorkload(value as Workload)),
  topology: oneOf(TOPOLOGY_SHAPES),
  operations: whole(0),
  burst: whole(1),
  clients: whole(1, 100_000),
  clientsPerNode: whole(1, 1000),
  durationMs: DURATION,
  clientTimeoutMs: DURATION,
  quietMs: DURATION,
  checks: orFunction(checkUserChecks),
  onlyFaults: list,
  onlyOperations: list,
  onTrace: checkFunction,
  onLog: checkFunction,
  maxEvents: whole(1),
  interventions: list,
};

/**
 * Checks a simulation's options.
 *
 * @throws {TypeError} An option doesn't exist or has the wrong type.
 * @throws {RangeError} An option is out of range.
 */
export function checkOptions(options: SimulationOptions): void {
  if (typeof options !== "object" || options === null) {
    throw new TypeError(
      `a simulation needs options, such as { seed: 1, setUp, workload: echoWorkload }, got ${
        show(options)
      }`,
    );
  }
  const fields = { checks: SIMULATION_OPTIONS, required: ["seed", "setUp"] };
  checkFields(options, fields, "a simulation");
  const { nodes = SIMULATION_DEFAULTS.nodes, needs = 1 } = options;
  if (needs > nodes) {
    throw new RangeError(
      `'needs' must be at most 'nodes', ${nodes}, got ${needs}`,
    );
  }
}

function checkNodeOptions(value: unknown, name: string): void {
  checkObject(value, name);
  if ("clock" in (value as object)) {
    throw new TypeError(
      `'${name}' can't contain 'clock': simulated nodes have a virtual clock`,
    );
  }
  checkNames(value as object, NODE_OPTIONS, `'${name}'`);
}

function checkUserChecks(value: unknown, name: string): void {
  list(value, name);
  (value as { check: unknown }[]).forEach((one, i) => {
    checkObject(one, `${name}[${i}]`);
    checkFunction(one.check, `${name}[${i}].check`);
  });
}

/**
 * Checks a workload.
 *
 * @throws {TypeError} It is not an object, for example a name, or a method is missing.
 */
export function checkWorkload(workload: Workload): void {
  if (typeof workload !== "object" || workload === null) {
    const camel = String(workload).replace(
      /-(\w)/g,
      (_, letter) => letter.toUpperCase(),
    );
    const name = `${camel}Workload`;
    const exports = Object.hasOwn(WORKLOADS, name)
      ? [name]
      : Object.keys(WORKLOADS);
    throw new TypeError(
      `'workload' must be an object, such as the export ${
        exports.join(", ")
      } of @gyre/node/sim, got ${show(workload)}`,
    );
  }
  for (const name of ["generate", "request", "check"] as const) {
    checkFunction(workload[name], `workload.${name}`);
  }
}

const OUTCOMES = ["pass", "fail", "unknown"] as const satisfies readonly (
  Finding["outcome"]
)[];

/**
 * Checks what a workload's `check` returned: a misspelt outcome must not pass.
 *
 * @throws {TypeError} It is not a list of findings, or an outcome is unknown.
 */
export function checkFindings(findings: readonly Finding[]): void {
  if (!Array.isArray(findings)) {
    throw new TypeError(
      `'workload.check' must return a list of findings, got ${show(findings)}`,
    );
  }
  for (const finding of findings) {
    const outcome: unknown = finding?.outcome;
    if (OUTCOMES.some((one) => one === outcome)) continue;
    throw new TypeError(
      `'workload.check' must return findings with the 'outcome' "pass", "fail" or "unknown", got ${
        show(finding?.outcome ?? finding)
      }`,
    );
  }
}

/**
 * Checks what one of the `checks` returned.
 *
 * @throws {TypeError} It is neither a text nor `undefined`.
 */
export function checkProblem(text: unknown, name: string): void {
  if (text === undefined || typeof text === "string") return;
  throw new TypeError(
    `the check '${name}' must return a string that describes the problem, or undefined if there is none, got ${
      show(text)
    }`,
  );
}

/**
 * Checks an option that selects planned faults or operations.
 *
 * @param count The number of planned ones.
 * @param what Their name in the plural.
 * @throws {RangeError} A selected number doesn't exist.
 */
export function checkOnly(
  only: readonly number[] | undefined,
  count: number,
  name: string,
  what: string,
): void {
  const wrong = only?.find((number) =>
    !Number.isInteger(number) || number < 0 || number >= count
  );
  if (wrong === undefined) return;
  const there = count === 0 ? `no ${what}` : `${what} 0 to ${count - 1}`;
  throw new OptionError(name, `has ${wrong}, but there are ${there}`);
}

/** The names of the required and of the optional fields of a kind of object. */
type Details = readonly [required: string[], optional?: string[]];

/** Checks the fields of a fault or an intervention. Those without a check may have any value. */
function checkDetails(
  value: object,
  [required, optional = []]: Details,
  checks: Readonly<Record<string, Check>>,
  subject: string,
): void {
  const known = [...required, ...optional].map((
    name,
  ) => [name, checks[name] ?? anything]);
  checkFields(value, { checks: Object.fromEntries(known) }, subject);
  const missing = required.find((name) =>
    Reflect.get(value, name) === undefined
  );
  if (missing) throw new TypeError(`${subject} must have a '${missing}'`);
}

/** The fields of a fault besides `kind`, `at` and `until`, by kind. */
const FAULT_DETAILS: Readonly<Record<Fault["kind"], Details>> = {
  loss: [["probability"]],
  duplication: [["probability"]],
  reordering: [["probability"]],
  corruption: [["probability"]],
  stray: [["probability"]],
  refusal: [["probability"]],
  throw: [["probability"]],
  slow: [["src", "dest", "factor"]],
  partition: [["shape"], ["drops"]],
  crash: [["node"], ["wipe"]],
  pause: [["node"]],
  drift: [["node", "rate"]],
  "wall-clock": [["node", "byMs"]],
  busy: [["node", "messageMs", "callbackMs"]],
};

function checkFaults(value: unknown, name: string): void {
  list(value, name);
  const faults = value as readonly (Fault | string)[];
  const kinds = faults.filter((fault) => typeof fault === "string");
  for (const kind of kinds) oneOf([...FAULT_KINDS, "wipe"])(kind, name);
  if (kinds.length === faults.length) return;
  if (kinds.length > 0) {
    throw new TypeError(
      `'faults' must be either kinds or faults with their times: ${
        show(kinds[0])
      } is a kind, others are not`,
    );
  }
  faults.forEach((fault, i) => checkFault(fault as Fault, `${name}[${i}]`));
}

function checkFault(fault: Fault, name: string): void {
  checkObject(fault, name);
  const { kind, at, until, ...details } = fault;
  oneOf(FAULT_KINDS)(kind, `${name}.kind`);
  const [required, optional = []] = FAULT_DETAILS[kind];
  checkDetails(
    details,
    [required, ["kind", "at", "until", ...optional]],
    { shape: (shape) => oneOf([...SHAPES, "links"])(shape, `${name}.shape`) },
    `'${name}', a fault of kind '${kind}',`,
  );
  const areNumbers = typeof at === "number" && typeof until === "number";
  if (areNumbers && at >= 0 && until >= at) return;
  throw new RangeError(
    `'${name}' must have an 'at' from 0 and an 'until' not before it, in ms, got ${
      show(at)
    } and ${show(until)}`,
  );
}

/** The fields of an intervention besides `kind`, `step` and `atMs`, by kind. */
const INTERVENTION_DETAILS: Readonly<Record<InterventionKind, Details>> = {
  drop: [["message"], ["copy"]],
  deliver: [["message"], ["copy"]],
  delay: [["message", "ms"], ["copy"]],
  duplicate: [["message"], ["copy", "ms"]],
  cut: [["src", "dest"], ["oneWay"]],
  mend: [["src", "dest"], ["oneWay"]],
  partition: [["groups"]],
  crash: [["node"]],
  restart: [["node"]],
  pause: [["node"]],
  resume: [["node"]],
  slow: [["node", "messageMs"], ["callbackMs"]],
  clock: [["node"], ["rate", "wallOffsetMs"]],
  send: [["src", "dest", "body"]],
  ask: [["client", "node", "operation"]],
};

/** All kinds of interventions. */
export const INTERVENTION_KINDS: readonly InterventionKind[] = Object.keys(
  INTERVENTION_DETAILS,
) as InterventionKind[];

/** The highest speed of a clock. Beyond it, sums of µs would not be exact. */
const MAX_RATE = 1000;
const TIME = between(0, 1e12);

function isClient(id: unknown): boolean {
  return typeof id === "string" && /^c[1-9]\d{0,5}$/.test(id);
}
const client = must(`a client's id, such as "c1"`, isClient);

/** Accepts an object whose field `name` is a string. */
function objectWith(article: string, name: string): Check {
  return must(
    `an object with ${article} '${name}', a string`,
    (value) => typeof (value as Record<string, unknown>)?.[name] === "string",
    TypeError,
  );
}

/** The checks of the fields of interventions that are the same in every simulation. */
const INTERVENTION_FIELDS: Readonly<Record<string, Check>> = {
  step: whole(0),
  message: whole(0),
  copy: whole(0),
  atMs: TIME,
  ms: TIME,
  messageMs: TIME,
  callbackMs: TIME,
  rate: between(1 / MAX_RATE, MAX_RATE),
  wallOffsetMs: between(-1e12, 1e12),
  client,
  body: objectWith("a", "type"),
  operation: objectWith("an", "f"),
};

/** The parts of a simulation that interventions refer to. */
export interface Inhabitants {
  nodes: readonly string[];
  services: readonly string[];
  /** Whether there is a workload. */
  asks: boolean;
}

/**
 * Checks an intervention.
 *
 * @throws {TypeError} The kind or a field doesn't exist.
 * @throws {RangeError} A value doesn't exist or is out of range.
 */
export function checkIntervention(
  intervention: Intervention,
  { nodes, services, asks }: Inhabitants,
): void {
  checkObject(intervention, "intervention");
  const { kind } = intervention;
  oneOf(INTERVENTION_KINDS)(kind, "kind");
  const node = oneOf(nodes);
  const end: Check = (id, name) =>
    isClient(id) || oneOf([...nodes, ...services, "c1"])(id, name);
  const [required, optional = []] = INTERVENTION_DETAILS[kind];
  checkDetails(
    intervention,
    [required, ["kind", "step", "atMs", ...optional]],
    {
      ...INTERVENTION_FIELDS,
      node,
      src: kind === "send" ? client : end,
      dest: kind === "send" ? node : end,
      groups: (groups, name) => checkGroups(groups, name, node),
    },
    `an intervention of kind '${kind}'`,
  );
  if (kind === "ask" && !asks) {
    throw new TypeError(
      "Cannot 'ask' as there is no 'workload': 'send' a message",
    );
  }
}

function checkGroups(groups: unknown, name: string, node: Check): void {
  list(groups, name);
  for (const group of groups as unknown[]) list(group, name);
  const all = (groups as string[][]).flat();
  for (const id of all) node(id, name);
  const twice = all.find((id, i) => all.indexOf(id) !== i);
  if (twice === undefined) return;
  throw new RangeError(
    `'${name}' must have each node once: ${twice} is there twice`,
  );
}
