/**
 * Building blocks for tables that validate options. Each check throws a
 * `TypeError` or a `RangeError` that names the option and its value.
 */
import { isInRange } from "../../util/check_range.ts";
import { show } from "../../core/rpc/message.ts";
import { checkObject } from "../unit/check_options.ts";
import { checkNames } from "../../util/check_names.ts";

/** Throws unless a value is valid. `name` is the value's name in the error. */
export type Check = (value: unknown, name: string) => void;

/** A check for each property of `T`. Omitting a property is a compile error. */
export type Checks<T> = Readonly<Record<keyof Required<T>, Check>>;

/** Accepts every value. Use it to allow a field without checking it. */
const anything: Check = () => {};

/**
 * Accepts the values that pass `test`. `expected` completes the error message
 * "… must be".
 */
export function satisfying(
  expected: string,
  test: (value: unknown) => boolean,
  ErrorClass: new (message: string) => Error = RangeError,
): Check {
  return (value, name) => {
    if (!test(value)) {
      throw new ErrorClass(`'${name}' must be ${expected}, got ${show(value)}`);
    }
  };
}

/** Accepts safe integers from `min` to `max`, inclusive. */
export function wholeNumber(min: number, max: number = Infinity): Check {
  const range = max === Infinity ? `from ${min}` : `from ${min} to ${max}`;
  return satisfying(
    `a whole number ${range}`,
    (value) => Number.isSafeInteger(value) && isInRange(value, min, max),
  );
}

/** Accepts numbers from `min` to `max`, inclusive. */
export function between(
  min: number,
  max: number,
  expected: string = `from ${min} to ${max}`,
): Check {
  return satisfying(expected, (value) => isInRange(value, min, max));
}

/** Accepts only the given strings. */
export function oneOf(choices: readonly string[]): Check {
  return satisfying(
    `one of ${choices.join(", ")}`,
    (value) => choices.some((choice) => choice === value),
  );
}

/** Accepts arrays. */
export function checkList(
  value: unknown,
  name: string,
): asserts value is unknown[] {
  if (Array.isArray(value)) return;
  throw new TypeError(`'${name}' must be a list, got ${show(value)}`);
}

/** Accepts a value that passes `check`, or a function that creates the value later. */
export function orFunction(check: Check): Check {
  return (value, name) => {
    if (typeof value !== "function") check(value, name);
  };
}

/** The check of each allowed field, by name. */
type FieldChecks = Readonly<Record<string, Check>>;

/** The rules for validating an object's fields. */
export interface FieldRules {
  checks: FieldChecks;
  /** The fields whose checks also get `undefined`, so that they can reject it. */
  required?: readonly string[];
  /** The text before a field's name in errors, such as "bytes.". */
  prefix?: string;
}

/**
 * Rejects unknown fields, and checks those that are defined or required.
 *
 * @param subject Describes the object in errors.
 */
export function checkFields(
  object: object,
  { checks, required = [], prefix = "" }: FieldRules,
  subject: string,
): void {
  checkNames(object, checks, subject);
  for (const [name, check] of Object.entries(checks)) {
    const value: unknown = Reflect.get(object, name);
    if (value !== undefined || required.includes(name)) {
      check(value, prefix + name);
    }
  }
}

/** Accepts a boolean. */
export const trueOrFalse: Check = satisfying(
  "true or false",
  (value) => typeof value === "boolean",
  TypeError,
);

/** Accepts an object whose fields pass `checks`, and that has no other fields. */
export function objectWithFields(
  checks: FieldChecks,
  required: readonly string[] = [],
): Check {
  return (value, name) => {
    checkObject(value, name);
    const rules = { checks, required, prefix: `${name}.` };
    checkFields(value, rules, `'${name}'`);
  };
}

/** The fields of one variant of a union, such as the faults of kind "crash". */
export interface Variant {
  required: readonly string[];
  optional?: readonly string[];
}

/**
 * Checks that an object has the fields of a variant, and no others.
 *
 * @param checks The checks by field name. A field without a check may have any value.
 * @param subject Describes the object in errors.
 */
export function checkVariant(
  value: object,
  { required, optional = [] }: Variant,
  checks: FieldChecks,
  subject: string,
): void {
  const variantChecks: Record<string, Check> = {};
  for (const name of [...required, ...optional]) {
    variantChecks[name] = checks[name] ?? anything;
  }
  // `required` is not passed on, so that a missing field gets the error below.
  checkFields(value, { checks: variantChecks }, subject);
  for (const name of required) {
    if (Reflect.get(value, name) === undefined) {
      throw new TypeError(`${subject} must have a '${name}'`);
    }
  }
}
