/**
 * Validates the arguments of public functions at run time, because plain JavaScript
 * and the playground have no type checking. An invalid call causes an error or a
 * warning that shows the correct signature.
 */
import { isThenable } from "./guard.ts";
import { isObject } from "./is_object.ts";
import { mistakeLoggerOf } from "./mistakes.ts";

/** The type of a parameter, in a form that can be checked at run time. */
export interface ParameterKind {
  /** The type as error messages describe it, such as "a string". */
  name: string;
  accepts(value: unknown): boolean;
  /** The error to throw for a rejected value. Defaults to `TypeError`. */
  errorClass?: ErrorConstructor;
}

/**
 * Determines how a missing or invalid argument is reported: with an error if the
 * call can't possibly work, and with a warning otherwise.
 *
 * | requirement        | if it is missing | if it is wrong |
 * | ------------------ | ---------------- | -------------- |
 * | essential          | error            | error          |
 * | essential if given |                  | error          |
 * | expected           | warning          | warning        |
 * | optional           |                  | warning        |
 */
type Requirement = "essential" | "essential if given" | "expected" | "optional";

/** A parameter in the signature of a {@linkcode CallForm}. */
export type Parameter = readonly [
  name: string,
  kind: ParameterKind,
  requirement: Requirement,
];

/** Accepts any argument, even an explicit `undefined`. */
export const ANYTHING: ParameterKind = { name: "a value", accepts: () => true };

export const STRING: ParameterKind = {
  name: "a string",
  accepts: (value) => typeof value === "string",
};

export const NUMBER: ParameterKind = {
  name: "a number",
  accepts: (value) => typeof value === "number",
  errorClass: RangeError,
};

export const FUNCTION: ParameterKind = {
  name: "a function",
  accepts: (value) => typeof value === "function",
};

export const ARRAY: ParameterKind = {
  name: "an array",
  accepts: Array.isArray,
};

/** A shallow check that rejects only functions. It doesn't prove serializability. */
export const JSON_VALUE: ParameterKind = {
  name: "a JSON value",
  accepts: (value) => typeof value !== "function",
};

export const OPTIONS: ParameterKind = {
  name: "an object with options",
  accepts: isOptions,
};

/** The usual last parameter of a function. */
export const OPTIONAL_OPTIONS: Parameter = ["options", OPTIONS, "optional"];

/** Creates a parameter kind that accepts any object with all the given methods. */
export function withMethods(name: string, ...methods: string[]): ParameterKind {
  return {
    name,
    accepts: (value) =>
      isObject(value) &&
      methods.every((method) => typeof value[method] === "function"),
  };
}

/**
 * Whether a value can be an options object. An `AbortSignal` is rejected, to catch
 * callers who pass `signal` instead of `{ signal }`.
 */
export function isOptions(value: unknown): value is object {
  return isObject(value) && !("throwIfAborted" in value);
}

/** Returns the options, or `{}` if the caller omitted them or passed a primitive. */
export function optionsOrEmpty<T extends object>(
  options: T | undefined,
): Partial<T> {
  if (options === undefined) return {};
  const isPrimitive = Object(options) !== options;
  return isPrimitive ? {} : options;
}

interface ParameterRule {
  name: string;
  kind: ParameterKind;
  isEssential: boolean;
  mayBeMissing: boolean;
}

/** A function's signature, against which its calls are checked at run time. */
export class CallForm {
  /** The signature as messages show it, such as "node.send(dest, body)". */
  readonly text: string;
  readonly #rules: readonly ParameterRule[];

  /** @param callee The function as users write it, such as "node.send". */
  constructor(callee: string, ...parameters: Parameter[]) {
    this.#rules = parameters.map(([name, kind, requirement]) => ({
      name,
      kind,
      isEssential: requirement === "essential" ||
        requirement === "essential if given",
      mayBeMissing: requirement === "optional" ||
        requirement === "essential if given",
    }));
    const names = this.#rules.map(({ name, mayBeMissing }) =>
      mayBeMissing ? `${name}?` : name
    );
    this.text = `${callee}(${names.join(", ")})`;
  }

  /**
   * Validates the arguments of a call, and reports the first invalid argument. A
   * warning is logged at most once per node and parameter.
   *
   * @param node The node whose log gets the warning. Defaults to the console.
   * @throws {TypeError | RangeError} An essential argument is missing or invalid.
   */
  check(args: ArrayLike<unknown>, node?: unknown): void {
    const count = Math.max(args.length, this.#rules.length);
    for (let index = 0; index < count; index++) {
      if (!this.#isValid(args, index)) return this.#report(args, index, node);
    }
  }

  /**
   * Throws if any essential argument is invalid, and warns otherwise. The message
   * describes the first invalid argument, even if a later one causes the throw.
   */
  #report(args: ArrayLike<unknown>, invalidIndex: number, node: unknown): void {
    const message = this.#describeMistake(args, invalidIndex);
    const violatedRule = this.#rules.find(({ isEssential }, index) =>
      isEssential && !this.#isValid(args, index)
    );
    if (violatedRule) {
      const ErrorClass = violatedRule.kind.errorClass ?? TypeError;
      throw new ErrorClass(message);
    }
    const deduplicationKey = `${this.text} ${invalidIndex}`;
    mistakeLoggerOf(node).warn(deduplicationKey, message);
  }

  #isValid(args: ArrayLike<unknown>, index: number): boolean {
    const rule = this.#rules[index];
    const isExtraArgument = rule === undefined;
    if (isExtraArgument) return args[index] === undefined;
    // An omitted argument differs from an explicit `undefined`, which a kind
    // such as `ANYTHING` accepts.
    if (index >= args.length) return rule.mayBeMissing;
    const value = args[index];
    if (value === undefined && rule.mayBeMissing) return true;
    return rule.kind.accepts(value);
  }

  #describeMistake(args: ArrayLike<unknown>, index: number): string {
    const fix = `use ${this.text}`;
    const value = index < args.length ? describeValue(args[index]) : "nothing";
    const rule = this.#rules[index];
    if (rule === undefined) {
      return `argument ${index + 1}, ${value}, is one too many: ${fix}`;
    }
    // `ANYTHING` rejects no value, so the argument can only have been omitted.
    if (rule.kind === ANYTHING) return `'${rule.name}' is missing: ${fix}`;
    return `'${rule.name}' must be ${rule.kind.name}, got ${value}: ${fix}`;
  }
}

/** String arguments are truncated to this length in messages. */
const MAX_SHOWN_LENGTH = 40;

function describeValue(value: unknown): string {
  if (typeof value === "string") {
    return JSON.stringify(value.slice(0, MAX_SHOWN_LENGTH));
  }
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return "an array";
  if (isThenable(value)) return "a promise";
  if (!isObject(value)) return String(value);
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  return typeof tag === "string" ? `an object of type ${tag}` : "an object";
}
