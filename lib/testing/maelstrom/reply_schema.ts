/** Checks replies against schemas, as strictly as Maelstrom does. */
import { canonical } from "../../util/canonical.ts";
import type { Facts } from "../checkers/facts.ts";
import type { Body } from "../../core/rpc/message.ts";
import { excerpt } from "../../util/shorten.ts";

/**
 * The expected type of a value. Maelstrom takes `null` for an empty list, so `listOf`
 * does, too.
 */
export type Schema =
  | "any"
  | "boolean"
  | "integer"
  | "number"
  | "string"
  /** Exactly this text. */
  | { readonly literal: string }
  /** A list; each element has the schema. */
  | { readonly listOf: Schema }
  /** An object with any keys; each value has the schema. */
  | { readonly mapOf: Schema }
  /** A list of this length; each element has its own schema. */
  | { readonly tuple: readonly Schema[] }
  /** A value that has at least one of the schemas. */
  | { readonly oneOf: readonly Schema[] };

/** The fields of a reply besides `type`, `in_reply_to` and `msg_id`. All are required, and there must be no others. */
export type ReplySchema = Readonly<Record<string, Schema>>;

/** The schemas of replies, by the type of the request. */
export type ReplySchemas = Readonly<Record<string, ReplySchema>>;

/** A schema for each field of each reply of a protocol. */
export type RepliesOf<Protocol> = {
  readonly [T in keyof Protocol]: Protocol[T] extends { reply: infer Fields }
    ? { readonly [Field in keyof Fields]: Schema }
    : never;
};

/** The fields that every reply may have. */
const COMMON: ReplySchema = {
  type: "string",
  in_reply_to: "integer",
  msg_id: "integer",
};

/** The maximum length of a wrong value in an error. */
const SHOWN = 100;

const IS_OF_TYPE: Readonly<
  Record<Extract<Schema, string>, (value: unknown) => boolean>
> = {
  any: () => true,
  boolean: (value) => typeof value === "boolean",
  integer: (value) => Number.isInteger(value) || typeof value === "bigint",
  number: (value) => typeof value === "number",
  string: (value) => typeof value === "string",
};

/**
 * Compares a reply with its schema.
 *
 * @example
 * ```ts
 * import { malformed } from "./reply_schema.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const reply = { type: "read_ok", in_reply_to: 1, value: "7", node: "n1" };
 * assertEquals(
 *   malformed(reply, { value: "integer" }),
 *   `'value' must be an integer, got "7"; unknown field 'node'`,
 * );
 * ```
 *
 * @param schema The fields that it must have.
 * @returns The problems, each with the name of the field; `undefined` if there are none.
 */
export function malformed(body: Body, schema: ReplySchema): string | undefined {
  const problems = Object.entries(schema).map(([name, field]) =>
    Object.hasOwn(body, name)
      ? problemWith(body[name], field, name)
      : `missing field '${name}'`
  );
  for (const [name, value] of Object.entries(body)) {
    if (Object.hasOwn(schema, name)) continue;
    problems.push(
      name === "msg_id" && value === null
        ? "'msg_id' must be an integer or left out, got null"
        : Object.hasOwn(COMMON, name)
        ? problemWith(value, COMMON[name]!, name)
        : `unknown field '${name}'`,
    );
  }
  return problems.filter((problem) => problem !== undefined).join("; ") ||
    undefined;
}

/** Returns the facts of a reply to a `type` of request, if it differs from its schema. */
export function malformedReply(
  body: Body,
  type: string,
  schemas: ReplySchemas | undefined,
): Facts | undefined {
  const schema = schemas?.[type];
  const detail = schema && malformed(body, schema);
  if (detail === undefined) return undefined;
  const names = Object.keys(schema!);
  const keys = names.filter((name) => !Object.hasOwn(body, name));
  const values = names.filter((name) => !keys.includes(name)).map((name) =>
    body[name]
  );
  return { kind: "malformed-reply", type, keys, values, detail };
}

/** The first problem in a value, with the path to it. */
function problemWith(
  value: unknown,
  schema: Schema,
  path: string,
): string | undefined {
  const wrong = () => {
    const text = excerpt(canonical(value), 0, SHOWN);
    return `'${path}' must be ${describe(schema)}, got ${text}${
      text.includes("[object Promise]") ? ": await the promise" : ""
    }`;
  };
  if (typeof schema === "string") {
    return IS_OF_TYPE[schema](value) ? undefined : wrong();
  }
  if ("literal" in schema) {
    return value === schema.literal ? undefined : wrong();
  }
  if ("oneOf" in schema) {
    return schema.oneOf.some((one) => !problemWith(value, one, path))
      ? undefined
      : wrong();
  }
  if ("mapOf" in schema) {
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      return wrong();
    }
    return first(
      Object.entries(value),
      ([key, item]) => problemWith(item, schema.mapOf, `${path}.${key}`),
    );
  }
  if ("listOf" in schema && value === null) return undefined;
  if (!Array.isArray(value)) {
    const isSet = canonical(value) === "{}";
    return wrong() +
      (isSet ? ", which is an empty map, or a set printed as one" : "");
  }
  if ("listOf" in schema) {
    const { listOf } = schema;
    if (typeof listOf === "string" && value.every(IS_OF_TYPE[listOf])) {
      return undefined;
    }
    return first(
      value,
      (item, i) => problemWith(item, listOf, `${path}[${i}]`),
    );
  }
  if (value.length !== schema.tuple.length) return wrong();
  return first(
    value,
    (item, i) => problemWith(item, schema.tuple[i]!, `${path}[${i}]`),
  );
}

/** The first result that is not `undefined`. */
function first<T>(
  items: readonly T[],
  problem: (item: T, index: number) => string | undefined,
): string | undefined {
  for (let i = 0; i < items.length; i++) {
    const found = problem(items[i]!, i);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A schema in words, such as "a list of [integer, any]". */
function describe(schema: Schema): string {
  if (typeof schema === "string") {
    return schema === "integer" ? "an integer" : `a ${schema}`;
  }
  if ("listOf" in schema) {
    return schema.listOf === "any"
      ? "a list"
      : `a list of ${brief(schema.listOf)}`;
  }
  if ("mapOf" in schema) return `an object of ${brief(schema.mapOf)}`;
  return brief(schema);
}

/** Returns a schema in few words, such as "list of integer". */
export function brief(schema: Schema): string {
  if (typeof schema === "string") return schema;
  if ("literal" in schema) return JSON.stringify(schema.literal);
  if ("listOf" in schema) return `list of ${brief(schema.listOf)}`;
  if ("mapOf" in schema) return `object of ${brief(schema.mapOf)}`;
  return "tuple" in schema
    ? `[${schema.tuple.map(brief).join(", ")}]`
    : schema.oneOf.map(brief).join(" or ");
}
