/** Checks of single values, for tables of options. Each throws a `TypeError` or a `RangeError`. */
import { show } from "../../core/rpc/message.ts";
import { checkObject } from "../unit/check_options.ts";
import { checkNames } from "../../util/check_names.ts";

/** Throws unless a value is valid. `name` is the value's name in the error. */
export type Check = (value: unknown, name: string) => void;

/** A check for each option of a type, which the compiler keeps complete. */
export type Checks<T> = Readonly<Record<keyof Required<T>, Check>>;

/** Accepts every value. */
export const anything: Check = () => {};

/** Accepts the values for which `test` is true. `expected` describes them. */
export function must(
  expected: string,
  test: (value: unknown) => boolean,
  type: new (message: string) => Error = RangeError,
): Check {
  return (value, name) => {
    if (!test(value)) {
      throw new type(`'${name}' must be ${expected}, got ${show(value)}`);
    }
  };
}

/** Accepts whole numbers. */
export function whole(min: number, max: number = Infinity): Check {
  const isInRange = (value: number) => value >= min && value <= max;
  return must(
    `a whole number from ${min}${max === Infinity ? "" : ` to ${max}`}`,
    (value) => Number.isSafeInteger(value) && isInRange(value as number),
  );
}

/** Accepts the numbers of a range. */
export function between(
  min: number,
  max: number,
  expected: string = `from ${min} to ${max}`,
): Check {
  return must(
    expected,
    (value) => typeof value === "number" && value >= min && value <= max,
  );
}

/** Accepts one of some words. */
export function oneOf(words: readonly string[]): Check {
  return must(
    `one of ${words.join(", ")}`,
    (value) => words.includes(value as string),
  );
}

/** Accepts arrays. */
export const list: Check = must("a list", Array.isArray, TypeError);

/** Accepts what `check` does, and functions, which create the value later. */
export function orFunction(check: Check): Check {
  return (value, name) => typeof value === "function" || check(value, name);
}

/** The fields of an object. */
export interface Fields {
  checks: Readonly<Record<string, Check>>;
  /** The fields that are checked even if they are `undefined`. */
  required?: readonly string[];
  /** The text before a field's name in errors, such as "bytes.". */
  prefix?: string;
}

/** Rejects unknown fields, and checks the others. `subject` describes the object in errors. */
export function checkFields(
  object: object,
  { checks, required = [], prefix = "" }: Fields,
  subject: string,
): void {
  checkNames(object, checks, subject);
  for (const [name, check] of Object.entries(checks)) {
    const value = (object as Record<string, unknown>)[name];
    if (value !== undefined || required.includes(name)) {
      check(value, prefix + name);
    }
  }
}

/** Accepts an object with some fields. */
export function object(
  checks: Fields["checks"],
  required: readonly string[] = [],
): Check {
  return (value, name) => {
    checkObject(value, name);
    const fields = { checks, required, prefix: `${name}.` };
    checkFields(value as object, fields, `'${name}'`);
  };
}
