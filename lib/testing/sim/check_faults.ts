/** Validates the option `faults` of a simulation. */
import { show } from "../../core/rpc/message.ts";
import { type Fault, FAULT_KINDS, PARTITION_SHAPES } from "../trace/fault.ts";
import { checkObject } from "../unit/check_options.ts";
import {
  between,
  checkList,
  checkVariant,
  oneOf,
  type Variant,
} from "./value_checks.ts";

const COMMON_FIELDS = ["kind", "at", "until"];

/** The fields that each kind of fault has in addition to the common fields. */
const FIELDS_BY_KIND: Readonly<Record<Fault["kind"], Variant>> = {
  loss: { required: ["probability"] },
  duplication: { required: ["probability"] },
  reordering: { required: ["probability"] },
  corruption: { required: ["probability"] },
  stray: { required: ["probability"] },
  refusal: { required: ["probability"] },
  throw: { required: ["probability"] },
  slow: { required: ["src", "dest", "factor"] },
  partition: { required: ["shape"], optional: ["drops"] },
  crash: { required: ["node"], optional: ["wipe"] },
  pause: { required: ["node"] },
  drift: { required: ["node", "rate"] },
  "wall-clock": { required: ["node", "byMs"] },
  busy: { required: ["node", "messageMs", "callbackMs"] },
};

const checkKind: (
  kind: unknown,
  name: string,
) => asserts kind is Fault["kind"] = oneOf(FAULT_KINDS);
/** A list of kinds may also have "wipe", which stands for crashes that erase the disk. */
const checkKindOrWipe = oneOf([...FAULT_KINDS, "wipe"]);
/** A "links" partition has no predefined shape: its `drops` list the cut links. */
const checkShape = oneOf([...PARTITION_SHAPES, "links"]);
/** A clock that ran backwards would never reach its next timer. */
const checkRate = between(0, Infinity, "from 0");

/**
 * Accepts a list of kinds, such as `["crash"]`, or a list of complete faults.
 *
 * @throws {TypeError} The list mixes kinds and faults, or a field is missing or unknown.
 * @throws {RangeError} A kind or shape doesn't exist, `rate` is invalid, or `at`
 *   or `until` is missing or invalid.
 */
export function checkFaults(faults: unknown, name: string): void {
  checkList(faults, name);
  const kinds = faults.filter((fault) => typeof fault === "string");
  for (const kind of kinds) checkKindOrWipe(kind, name);
  const hasOnlyKinds = kinds.length === faults.length;
  if (hasOnlyKinds) return;
  if (kinds.length > 0) {
    const kind = show(kinds[0]);
    throw new TypeError(
      `'faults' must be either kinds or faults with their times: ${kind} is a kind, others are not`,
    );
  }
  faults.forEach((fault, i) => checkFault(fault, `${name}[${i}]`));
}

function checkFault(fault: unknown, name: string): void {
  checkObject(fault, name);
  const { kind, at, until } = fault;
  checkKind(kind, `${name}.kind`);
  const { required, optional = [] } = FIELDS_BY_KIND[kind];
  // The common fields count as optional here, because they have their own checks.
  checkVariant(
    fault,
    { required, optional: [...COMMON_FIELDS, ...optional] },
    {
      shape: (shape) => checkShape(shape, `${name}.shape`),
      rate: (rate) => checkRate(rate, `${name}.rate`),
    },
    `'${name}', a fault of kind '${kind}',`,
  );
  const areNumbers = typeof at === "number" && typeof until === "number";
  const isValidPeriod = areNumbers && at >= 0 && until >= at;
  if (isValidPeriod) return;
  const times = `${show(at)} and ${show(until)}`;
  throw new RangeError(
    `'${name}' must have an 'at' from 0 and an 'until' not before it, in ms, got ${times}`,
  );
}
