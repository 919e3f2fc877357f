/** Checks the options of a simulation, and its interventions. */
import { checkNames } from "../util/check_names.ts";
import { show } from "../rpc/message.ts";
import {
  checkFunction,
  checkObject,
  type Names,
  NODE_OPTIONS,
} from "../testing/check_options.ts";
import type { Finding } from "../checkers/history.ts";
import * as WORKLOADS from "./workloads.ts";
import type { Workload } from "../maelstrom/workload.ts";
import { SIMULATION_DEFAULTS, type SimulationOptions } from "./options.ts";
import { type Fault, FAULT_KINDS, SHAPES } from "./trace/fault.ts";
import { DISTRIBUTIONS, type Latency } from "../maelstrom/latency.ts";
import type { NetworkOptions } from "./cluster/network.ts";
import type { BytesOptions } from "./cluster/bytes_options.ts";
import type { Intervention, InterventionKind } from "./cluster/intervention.ts";
import { TOPOLOGY_SHAPES } from "../maelstrom/topology.ts";

/** The names of {@linkcode SimulationOptions}. */
export const SIMULATION_OPTIONS: Names<SimulationOptions> = {
  seed: true,
  nodes: true,
  setUp: true,
  nodeOptions: true,
  nodeClass: true,
  services: true,
  network: true,
  bytes: true,
  faults: true,
  needs: true,
  crashes: true,
  recoveryMs: true,
  workload: true,
  topology: true,
  operations: true,
  burst: true,
  clients: true,
  durationMs: true,
  clientTimeoutMs: true,
  quietMs: true,
  checks: true,
  onlyFaults: true,
  onlyOperations: true,
  onTrace: true,
  onLog: true,
  maxEvents: true,
  interventions: true,
};

const NETWORK_OPTIONS: Names<NetworkOptions> = {
  latency: true,
  clientLatency: true,
};

const LATENCY: Names<Latency> = { distribution: true, meanMs: true };

/** The names of {@linkcode BytesOptions}. */
export const BYTES_OPTIONS: Names<BytesOptions> = {
  lines: true,
  maxLineBytes: true,
  maxOutputBytes: true,
};

/** Maximum values. More would exhaust the memory. */
const MAX: Readonly<Record<string, number>> = {
  nodes: 10_000,
  clients: 100_000,
};

/** The required methods of a workload. */
const WORKLOAD = ["generate", "request", "check"] as const satisfies readonly (
  keyof Workload
)[];

/** The required fields of a fault besides `kind`, `at` and `until`, by kind. */
const FAULT_DETAILS: Readonly<Record<Fault["kind"], readonly string[]>> = {
  loss: ["probability"],
  duplication: ["probability"],
  reordering: ["probability"],
  corruption: ["probability"],
  stray: ["probability"],
  refusal: ["probability"],
  throw: ["probability"],
  slow: ["src", "dest", "factor"],
  partition: ["shape"],
  crash: ["node"],
  pause: ["node"],
  drift: ["node", "rate"],
  "wall-clock": ["node", "byMs"],
  busy: ["node", "messageMs", "callbackMs"],
};

/**
 * Checks a simulation's options.
 *
 * @param options The options.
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
  checkNames(options, SIMULATION_OPTIONS, "a simulation");
  checkFunction(options.setUp, "setUp");
  checkNumbers(options);
  const { nodeOptions, network, bytes, workload, faults, checks } = options;
  if (nodeOptions !== undefined) {
    checkObject(nodeOptions, "nodeOptions");
    if ("clock" in nodeOptions) {
      throw new TypeError(
        "'nodeOptions' can't contain 'clock': simulated nodes have a virtual clock",
      );
    }
    checkNames(nodeOptions, NODE_OPTIONS, "'nodeOptions'");
  }
  if (network !== undefined) {
    checkObject(network, "network");
    checkNames(network, NETWORK_OPTIONS, "'network'");
    checkLatency(network.latency, "latency");
    checkLatency(network.clientLatency, "clientLatency");
  }
  if (bytes !== undefined) {
    checkObject(bytes, "bytes");
    checkNames(bytes, BYTES_OPTIONS, "'bytes'");
    if (bytes.lines !== undefined) checkFunction(bytes.lines, "bytes.lines");
  }
  if (workload !== undefined && typeof workload !== "function") {
    checkWorkload(workload);
  }
  for (const name of ["services", "nodeClass", "onTrace", "onLog"] as const) {
    if (options[name] !== undefined) checkFunction(options[name], name);
  }
  if (checks !== undefined && typeof checks !== "function") {
    checkList(checks, "checks");
    checks.forEach((one, i) => {
      checkObject(one, `checks[${i}]`);
      checkFunction(one.check, `checks[${i}].check`);
    });
  }
  checkOneOf(options.crashes ?? "all", ["all", "minority"], "crashes");
  const { topology = SIMULATION_DEFAULTS.topology } = options;
  checkOneOf(topology, TOPOLOGY_SHAPES, "topology");
  if (faults !== undefined) checkFaults(faults);
  const { interventions } = options;
  if (interventions !== undefined) checkList(interventions, "interventions");
}

/**
 * Checks a workload.
 *
 * @param workload The workload.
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
  for (const name of WORKLOAD) {
    checkFunction(workload[name], `workload.${name}`);
  }
}

const OUTCOMES = ["pass", "fail", "unknown"] as const satisfies readonly (
  Finding["outcome"]
)[];

/**
 * Checks what a workload's `check` returned: a misspelt outcome must not pass.
 *
 * @param findings The returned value.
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
 * @param text The returned value.
 * @param name The check's name.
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
 * @param only The selected numbers.
 * @param count The number of planned ones.
 * @param name The option's name.
 * @param what Their name in the plural.
 * @throws {RangeError} A selected number doesn't exist.
 */
export function checkOnly(
  only: readonly number[] | undefined,
  count: number,
  name: string,
  what: string,
): void {
  if (only !== undefined) checkList(only, name);
  const wrong = only?.find((number) =>
    !Number.isInteger(number) || number < 0 || number >= count
  );
  if (wrong === undefined) return;
  const there = count === 0 ? `no ${what}` : `${what} 0 to ${count - 1}`;
  throw new RangeError(`'${name}' has ${wrong}, but there are ${there}`);
}

function checkNumbers(options: SimulationOptions): void {
  const { nodes = SIMULATION_DEFAULTS.nodes, operations = 0, seed } = options;
  const { clients = 1, burst = 1, needs = 1, maxEvents = 1 } = options;
  const whole = { seed, nodes, operations, clients, burst, needs, maxEvents };
  for (const [name, value] of Object.entries(whole)) {
    const min = name === "seed" || name === "operations" ? 0 : 1;
    const max = MAX[name] ?? Number.MAX_SAFE_INTEGER;
    if (Number.isSafeInteger(value) && value >= min && value <= max) continue;
    const to = name in MAX ? ` to ${max}` : "";
    throw new RangeError(
      `'${name}' must be a whole number from ${min}${to}, got ${show(value)}`,
    );
  }
  if (needs > nodes) {
    throw new RangeError(
      `'needs' must be at most 'nodes', ${nodes}, got ${needs}`,
    );
  }
  const { durationMs = 0, quietMs = 0, recoveryMs = 0, clientTimeoutMs = 0 } =
    options;
  const times = { durationMs, quietMs, recoveryMs, clientTimeoutMs };
  for (const [name, value] of Object.entries(times)) {
    if (typeof value === "number" && value >= 0 && value <= 1e12) continue;
    throw new RangeError(
      `'${name}' must be from 0 to 1e12 ms, got ${show(value)}`,
    );
  }
}

function checkLatency(latency: Latency | undefined, name: string): void {
  if (latency === undefined) return;
  checkObject(latency, name);
  checkNames(latency, LATENCY, `'${name}'`);
  checkOneOf(latency.distribution, DISTRIBUTIONS, `${name}.distribution`);
  if (Number.isFinite(latency.meanMs) && latency.meanMs >= 0) return;
  throw new RangeError(
    `'${name}.meanMs' must be from 0, got ${show(latency.meanMs)}`,
  );
}

function checkFaults(faults: readonly (Fault | string)[]): void {
  checkList(faults, "faults");
  const kinds = faults.filter((fault) => typeof fault === "string");
  for (const kind of kinds) {
    checkOneOf(kind, [...FAULT_KINDS, "wipe"], "faults");
  }
  if (kinds.length === faults.length) return;
  if (kinds.length > 0) {
    throw new TypeError(
      `'faults' must be either kinds or faults with their times: ${
        show(kinds[0])
      } is a kind, others are not`,
    );
  }
  (faults as readonly Fault[]).forEach((fault, i) => {
    const name = `faults[${i}]`;
    checkObject(fault, name);
    checkOneOf(fault.kind, FAULT_KINDS, `${name}.kind`);
    const details = FAULT_DETAILS[fault.kind];
    const known = ["kind", "at", "until", ...details];
    if (fault.kind === "partition") known.push("drops");
    if (fault.kind === "crash") known.push("wipe");
    checkNames(
      fault,
      Object.fromEntries(known.map((detail) => [detail, true])),
      `'${name}', a fault of kind '${fault.kind}'`,
    );
    for (const detail of details) {
      if (detail in fault) continue;
      throw new TypeError(
        `'${name}', a fault of kind '${fault.kind}', must have a '${detail}'`,
      );
    }
    if (fault.kind === "partition") {
      checkOneOf(fault.shape, [...SHAPES, "links"], `${name}.shape`);
    }
    const { at, until } = fault;
    if (typeof at === "number" && typeof until === "number") {
      if (at >= 0 && until >= at) return;
    }
    throw new RangeError(
      `'${name}' must have an 'at' from 0 and an 'until' not before it, in ms, got ${
        show(fault.at)
      } and ${show(fault.until)}`,
    );
  });
}

/** The required and optional fields of an intervention, by kind. */
const INTERVENTION_DETAILS: Readonly<
  Record<
    InterventionKind,
    { must: readonly string[]; may?: readonly string[] }
  >
> = {
  drop: { must: ["message"], may: ["copy"] },
  deliver: { must: ["message"], may: ["copy"] },
  delay: { must: ["message", "ms"], may: ["copy"] },
  duplicate: { must: ["message"], may: ["copy", "ms"] },
  cut: { must: ["src", "dest"], may: ["oneWay"] },
  mend: { must: ["src", "dest"], may: ["oneWay"] },
  partition: { must: ["groups"] },
  crash: { must: ["node"] },
  restart: { must: ["node"] },
  pause: { must: ["node"] },
  resume: { must: ["node"] },
  slow: { must: ["node", "messageMs"], may: ["callbackMs"] },
  clock: { must: ["node"], may: ["rate", "wallOffsetMs"] },
  send: { must: ["src", "dest", "body"] },
  ask: { must: ["client", "node", "operation"] },
};

/** All kinds of interventions. */
export const INTERVENTION_KINDS: readonly InterventionKind[] = Object.keys(
  INTERVENTION_DETAILS,
) as InterventionKind[];

/** Matches clients' ids. */
const CLIENT_ID = /^c[1-9]\d{0,5}$/;
/** The highest speed of a clock. Beyond it, sums of µs would not be exact. */
const MAX_RATE = 1000;

/** The parts of a simulation that interventions refer to. */
export interface Inhabitants {
  /** The nodes' ids. */
  nodes: readonly string[];
  /** The services' ids. */
  services: readonly string[];
  /** Whether there is a workload. */
  asks: boolean;
}

/**
 * Checks an intervention.
 *
 * @param intervention The intervention.
 * @param there The parts of the simulation.
 * @throws {TypeError} The kind or a field doesn't exist.
 * @throws {RangeError} A value doesn't exist or is out of range.
 */
export function checkIntervention(
  intervention: Intervention,
  there: Inhabitants,
): void {
  checkObject(intervention, "intervention");
  const { kind } = intervention;
  checkOneOf(kind, INTERVENTION_KINDS, "kind");
  const { must, may = [] } = INTERVENTION_DETAILS[kind];
  const known = ["kind", "step", "atMs", ...must, ...may];
  checkNames(
    intervention,
    Object.fromEntries(known.map((name) => [name, true])),
    `an intervention of kind '${kind}'`,
  );
  const fields = intervention as unknown as Record<string, unknown>;
  for (const name of must) {
    if (fields[name] !== undefined) continue;
    throw new TypeError(
      `an intervention of kind '${kind}' must have a '${name}'`,
    );
  }
  for (const name of ["step", "message", "copy"]) {
    const value = fields[name];
    if (value === undefined) continue;
    if (Number.isSafeInteger(value) && value as number >= 0) continue;
    throw new RangeError(
      `'${name}' must be a whole number from 0, got ${show(value)}`,
    );
  }
  for (const name of ["atMs", "ms", "messageMs", "callbackMs"]) {
    checkRange(fields[name], name, 0, 1e12);
  }
  checkRange(fields["rate"], "rate", 1 / MAX_RATE, MAX_RATE);
  checkRange(fields["wallOffsetMs"], "wallOffsetMs", -1e12, 1e12);
  checkPlaces(intervention, there);
}

function checkRange(
  value: unknown,
  name: string,
  min: number,
  max: number,
): void {
  if (value === undefined) return;
  if (typeof value === "number" && value >= min && value <= max) return;
  throw new RangeError(
    `'${name}' must be from ${min} to ${max}, got ${show(value)}`,
  );
}

/** Checks whom an intervention names, and what it asks. */
function checkPlaces(
  intervention: Intervention,
  { nodes, services, asks }: Inhabitants,
): void {
  switch (intervention.kind) {
    case "cut":
    case "mend":
      for (const name of ["src", "dest"] as const) {
        if (CLIENT_ID.test(intervention[name])) continue;
        checkOneOf(intervention[name], [...nodes, ...services, "c1"], name);
      }
      return;
    case "partition": {
      checkList(intervention.groups, "groups");
      for (const group of intervention.groups) checkList(group, "groups");
      const all = intervention.groups.flat();
      for (const node of all) checkOneOf(node, nodes, "groups");
      const twice = all.find((node, i) => all.indexOf(node) !== i);
      if (twice === undefined) return;
      throw new RangeError(
        `'groups' must have each node once: ${twice} is there twice`,
      );
    }
    case "send":
      checkClient(intervention.src, "src");
      checkOneOf(intervention.dest, nodes, "dest");
      if (typeof intervention.body?.type === "string") return;
      throw new TypeError(
        `'body' must be an object with a 'type', a string, got ${
          show(intervention.body)
        }`,
      );
    case "ask":
      checkClient(intervention.client, "client");
      checkOneOf(intervention.node, nodes, "node");
      if (!asks) {
        throw new TypeError(
          "Cannot 'ask' as there is no 'workload': 'send' a message",
        );
      }
      if (typeof intervention.operation?.f === "string") return;
      throw new TypeError(
        `'operation' must be an object with an 'f', a string, got ${
          show(intervention.operation)
        }`,
      );
    case "drop":
    case "deliver":
    case "delay":
    case "duplicate":
      return;
    default:
      checkOneOf(intervention.node, nodes, "node");
  }
}

function checkClient(value: unknown, name: string): void {
  if (typeof value === "string" && CLIENT_ID.test(value)) return;
  throw new RangeError(
    `'${name}' must be a client's id, such as "c1", got ${show(value)}`,
  );
}

function checkOneOf(value: unknown, all: readonly string[], name: string) {
  if (all.includes(value as string)) return;
  throw new RangeError(
    `'${name}' must be one of ${all.join(", ")}, got ${show(value)}`,
  );
}

function checkList(value: unknown, name: string): void {
  if (Array.isArray(value)) return;
  throw new TypeError(
    `'${name}' must be a list, got ${show(value)}`,
  );
}
