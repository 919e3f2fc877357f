/**
 * Checks the arguments of public functions, because JavaScript and the playground
 * check no types. A wrong call gets an error or a warning, which shows the right form.
 */
import { isThenable } from "./guard.ts";
import { isObject } from "./is_object.ts";
import { mistakesOf } from "./mistakes.ts";

/** The values that a parameter takes. */
export interface Kind {
  /** Completes "'dest' must be …". */
  name: string;
  accepts(value: unknown): boolean;
  /** The class of the error for another value; `TypeError` by default. */
  error?: ErrorConstructor;
}

/**
 * A wrong value gets an error if no call can work with it, and otherwise a warning.
 *
 * | need               | if it is missing | if it is wrong |
 * | ------------------ | ---------------- | -------------- |
 * | essential          | error            | error          |
 * | essential if given |                  | error          |
 * | expected           | warning          | warning        |
 * | optional           |                  | warning        |
 */
type Need = "essential" | "essential if given" | "expected" | "optional";

export type Parameter = readonly [name: string, kind: Kind, need: Need];

export const ANYTHING: Kind = { name: "a value", accepts: () => true };

export const STRING: Kind = {
  name: "a string",
  accepts: (value) => typeof value === "string",
};

export const NUMBER: Kind = {
  name: "a number",
  accepts: (value) => typeof value === "number",
  error: RangeError,
};

export const FUNCTION: Kind = {
  name: "a function",
  accepts: (value) => typeof value === "function",
};

export const ARRAY: Kind = { name: "an array", accepts: Array.isArray };

export const JSON_VALUE: Kind = {
  name: "a JSON value",
  accepts: (value) => typeof value !== "function",
};

export const OPTIONS: Kind = {
  name: "an object with options",
  accepts: isOptions,
};

/** Returns the kind of the objects that have these methods. */
export function withMethods(name: string, ...methods: string[]): Kind {
  return {
    name,
    accepts: (value) =>
      isObject(value) &&
      methods.every((method) => typeof value[method] === "function"),
  };
}

/** An `AbortSignal` doesn't count, because it belongs inside the options. */
export function isOptions(value: unknown): value is object {
  return isObject(value) && !("throwIfAborted" in value);
}

/** Replaces `null`, a number or a string in the place of options by no options. */
export function orNoOptions<T extends object>(
  options: T | undefined,
): Partial<T> {
  if (options === undefined) return {};
  const isPrimitive = Object(options) !== options;
  return isPrimitive ? {} : options;
}

interface Rule {
  name: string;
  kind: Kind;
  isEssential: boolean;
  mayBeMissing: boolean;
}

/** A function's signature, against which its calls are checked at run time. */
export class CallForm {
  /** Such as "node.send(dest, body)". */
  readonly text: string;
  readonly #rules: readonly Rule[];

  /** @param callee The function as users write it, such as "node.send". */
  constructor(callee: string, ...parameters: Parameter[]) {
    this.#rules = parameters.map(([name, kind, need]) => ({
      name,
      kind,
      isEssential: need === "essential" || need === "essential if given",
      mayBeMissing: need === "optional" || need === "essential if given",
    }));
    const names = this.#rules.map(({ name, mayBeMissing }) =>
      mayBeMissing ? `${name}?` : name
    );
    this.text = `${callee}(${names.join(", ")})`;
  }

  /**
   * Warns once of the first wrong argument.
   *
   * @param node The node whose log gets the warning.
   * @throws {TypeError | RangeError} An essential argument is wrong.
   */
  check(args: ArrayLike<unknown>, node?: unknown): void {
    const count = Math.max(args.length, this.#rules.length);
    for (let index = 0; index < count; index++) {
      if (!this.#isRight(args, index)) return this.#report(args, index, node);
    }
  }

  #report(args: ArrayLike<unknown>, firstWrong: number, node: unknown): void {
    const text = this.#describeMistake(args, firstWrong);
    const broken = this.#rules.find(({ isEssential }, index) =>
      isEssential && !this.#isRight(args, index)
    );
    if (broken) {
      const ErrorClass = broken.kind.error ?? TypeError;
      throw new ErrorClass(text);
    }
    mistakesOf(node).warn(`${this.text} ${firstWrong}`, text);
  }

  #isRight(args: ArrayLike<unknown>, index: number): boolean {
    const rule = this.#rules[index];
    if (rule === undefined) return args[index] === undefined;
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
    if (rule.kind === ANYTHING) return `'${rule.name}' is missing: ${fix}`;
    return `'${rule.name}' must be ${rule.kind.name}, got ${value}: ${fix}`;
  }
}

/** The number of a string's characters that a message shows. */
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
