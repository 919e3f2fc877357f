/** Validates interventions: the changes that a user makes to a running simulation. */
import { isObject } from "../../util/is_object.ts";
import { checkObject } from "../unit/check_options.ts";
import type { Intervention, InterventionKind } from "./cluster/intervention.ts";
import {
  between,
  type Check,
  checkList,
  checkVariant,
  oneOf,
  satisfying,
  type Variant,
  wholeNumber,
} from "./value_checks.ts";

const COMMON_FIELDS = ["kind", "step", "atMs"];

/** The fields that each kind of intervention has in addition to the common fields. */
const FIELDS_BY_KIND: Readonly<Record<InterventionKind, Variant>> = {
  drop: { required: ["message"], optional: ["copy"] },
  deliver: { required: ["message"], optional: ["copy"] },
  delay: { required: ["message", "ms"], optional: ["copy"] },
  duplicate: { required: ["message"], optional: ["copy", "ms"] },
  cut: { required: ["src", "dest"], optional: ["oneWay"] },
  mend: { required: ["src", "dest"], optional: ["oneWay"] },
  partition: { required: ["groups"] },
  crash: { required: ["node"] },
  restart: { required: ["node"] },
  pause: { required: ["node"] },
  resume: { required: ["node"] },
  slow: { required: ["node", "messageMs"], optional: ["callbackMs"] },
  clock: { required: ["node"], optional: ["rate", "wallOffsetMs"] },
  send: { required: ["src", "dest", "body"] },
  ask: { required: ["client", "node", "operation"] },
};

/** All kinds of interventions. */
export const INTERVENTION_KINDS: readonly InterventionKind[] = Object.keys(
  FIELDS_BY_KIND,
) as InterventionKind[]; // `Object.keys` widens the keys to `string`

/** The maximum time, about 32 years, which is still a safe integer in µs. */
const MAX_MS = 1e12;
/** The maximum clock rate. Faster clocks would lose microsecond precision. */
const MAX_CLOCK_RATE = 1000;
/** Matches "c1" to "c999999". */
const CLIENT_ID = /^c[1-9]\d{0,5}$/;

const checkKind = oneOf(INTERVENTION_KINDS);
const checkTime = between(0, MAX_MS);
const checkClient = satisfying(`a client's id, such as "c1"`, isClientId);

/** The checks of the fields whose valid values are the same in every simulation. */
const FIELD_CHECKS: Readonly<Record<string, Check>> = {
  step: wholeNumber(0),
  message: wholeNumber(0),
  copy: wholeNumber(0),
  atMs: checkTime,
  ms: checkTime,
  messageMs: checkTime,
  callbackMs: checkTime,
  rate: between(1 / MAX_CLOCK_RATE, MAX_CLOCK_RATE),
  wallOffsetMs: between(-MAX_MS, MAX_MS),
  client: checkClient,
  body: satisfying(
    "an object with a 'type', a string",
    (body) => isObject(body) && typeof body["type"] === "string",
    TypeError,
  ),
  operation: satisfying(
    "an object with an 'f', a string",
    (operation) => isObject(operation) && typeof operation["f"] === "string",
    TypeError,
  ),
};

/** The parts of a simulation that interventions refer to. */
export interface InterventionTargets {
  nodes: readonly string[];
  services: readonly string[];
  hasWorkload: boolean;
}

/**
 * Checks an intervention.
 *
 * @throws {TypeError} A field is missing or unknown; the intervention, `body`,
 *   `operation` or `groups` has the wrong shape; or the kind is "ask" and there
 *   is no workload.
 * @throws {RangeError} The kind, an id or a numeric field is invalid, or
 *   `groups` lists a node twice.
 */
export function checkIntervention(
  intervention: Intervention,
  { nodes, services, hasWorkload }: InterventionTargets,
): void {
  checkObject(intervention, "intervention");
  const { kind } = intervention;
  checkKind(kind, "kind");
  const checkNode = oneOf(nodes);
  // Every client id is a valid endpoint. "c1" is listed only as an example for
  // the error message.
  const checkListedId = oneOf([...nodes, ...services, "c1"]);
  const checkEndpoint: Check = (id, name) => {
    if (!isClientId(id)) checkListedId(id, name);
  };
  const { required, optional = [] } = FIELDS_BY_KIND[kind];
  checkVariant(
    intervention,
    { required, optional: [...COMMON_FIELDS, ...optional] },
    {
      ...FIELD_CHECKS,
      node: checkNode,
      // "send" goes from a client to a node. A link may join any two endpoints.
      src: kind === "send" ? checkClient : checkEndpoint,
      dest: kind === "send" ? checkNode : checkEndpoint,
      groups: (groups, name) => checkGroups(groups, name, checkNode),
    },
    `an intervention of kind '${kind}'`,
  );
  if (kind === "ask" && !hasWorkload) {
    throw new TypeError(
      "Cannot 'ask' as there is no 'workload': 'send' a message",
    );
  }
}

function isClientId(id: unknown): boolean {
  return typeof id === "string" && CLIENT_ID.test(id);
}

function checkGroups(groups: unknown, name: string, checkNode: Check): void {
  checkList(groups, name);
  for (const group of groups) checkList(group, name);
  const ids = groups.flat();
  for (const id of ids) checkNode(id, name);
  const repeated = ids.find((id, i) => ids.indexOf(id) !== i);
  if (repeated === undefined) return;
  throw new RangeError(
    `'${name}' must have each node once: ${repeated} is there twice`,
  );
}
