/** Checks replies against schemas, as strictly as Maelstrom does. */
import { canonical } from "../../util/canonical.ts";
import type { Facts } from "../checkers/facts.ts";
import type { Body } from "../../core/rpc/message.ts";
import { isJsonNumber, isJsonObject } from "../util/json_types.ts";
import { excerpt } from "../util/shorten.ts";

/**
 * The expected type of a value. Like Maelstrom, `listOf` accepts `null` as an
 * empty list.
 */
export type Schema =
  | "any"
  | "boolean"
  | "integer"
  | "number"
  | "string"
  /** Exactly this text. */
  | { readonly literal: string }
  /** A list whose elements all match the given schema. */
  | { readonly listOf: Schema }
  /** An object with arbitrary keys, whose values all match the given schema. */
  | { readonly mapOf: Schema }
  /** A fixed-length list, with one schema per element. */
  | { readonly tuple: readonly Schema[] }
  /** A value that matches at least one of the schemas. */
  | { readonly oneOf: readonly Schema[] };

/**
 * The fields of a reply besides `type`, `in_reply_to` and `msg_id`. All are
 * required, and there must be no others.
 */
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
const COMMON_FIELDS: ReadonlyMap<string, Schema> = new Map([
  ["type", "string"],
  ["in_reply_to", "integer"],
  ["msg_id", "integer"],
]);

/** The maximum length of an invalid value when an error message quotes it. */
const MAX_EXCERPT_LENGTH = 100;

const TYPE_PREDICATES: Readonly<
  Record<Extract<Schema, string>, (value: unknown) => boolean>
> = {
  any: () => true,
  boolean: (value) => typeof value === "boolean",
  integer: (value) => Number.isInteger(value) || typeof value === "bigint",
  number: isJsonNumber,
  string: (value) => typeof value === "string",
};

/** Whether a value from a user's file is a schema. */
export function isSchema(value: unknown): boolean {
  if (typeof value === "string") return Object.hasOwn(TYPE_PREDICATES, value);
  if (!isJsonObject(value) || Object.keys(value).length !== 1) return false;
  const { literal, listOf, mapOf, tuple, oneOf } = value;
  const parts = tuple ?? oneOf;
  if (Array.isArray(parts)) return parts.every(isSchema);
  return literal !== undefined || isSchema(listOf ?? mapOf);
}

/**
 * Compares a reply with its schema.
 *
 * @example
 * ```ts
 * import { findSchemaErrors } from "./reply_schema.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const reply = { type: "read_ok", in_reply_to: 1, value: "7", node: "n1" };
 * assertEquals(
 *   findSchemaErrors(reply, { value: "integer" }),
 *   `'value' must be an integer, got "7"; unknown field 'node'`,
 * );
 * ```
 *
 * @param schema The fields that the reply must have.
 * @returns The problems, each with the name of the field; `undefined` if
 * there are none.
 */
export function findSchemaErrors(
  body: Body,
  schema: ReplySchema,
): string | undefined {
  const problems = Object.entries(schema).map(([name, fieldSchema]) =>
    Object.hasOwn(body, name)
      ? checkValue(body[name], fieldSchema, name)
      : `missing field '${name}'`
  );
  for (const [name, value] of Object.entries(body)) {
    if (Object.hasOwn(schema, name)) continue;
    problems.push(checkExtraField(name, value));
  }
  const foundProblems = problems.filter((problem) => problem !== undefined);
  return foundProblems.length > 0 ? foundProblems.join("; ") : undefined;
}

/**
 * Validates a reply against the schema for its request's type. Returns the
 * details of the violation, or `undefined` if the reply is valid or there is no
 * schema. In the details, `keys` names the missing fields, and `values` holds
 * the values of the schema's other fields.
 *
 * Promise: A reply has all of the listed fields, and no others.
 * Source: docs/reference/requests.md#requests-and-replies
 */
export function checkReplySchema(
  body: Body,
  requestType: string,
  schemas: ReplySchemas | undefined,
): Facts | undefined {
  const hasSchema = schemas && Object.hasOwn(schemas, requestType);
  const schema = hasSchema ? schemas[requestType] : undefined;
  if (schema === undefined) return undefined;
  const detail = findSchemaErrors(body, schema);
  if (detail === undefined) return undefined;
  const names = Object.keys(schema);
  const missing = names.filter((name) => !Object.hasOwn(body, name));
  const present = names.filter((name) => Object.hasOwn(body, name));
  const values = present.map((name) => body[name]);
  return {
    kind: "malformed-reply",
    type: requestType,
    keys: missing,
    values,
    detail,
  };
}

/** Checks a field that the reply's own schema doesn't mention. */
function checkExtraField(name: string, value: unknown): string | undefined {
  // Serializers often write an unset field as null, so say how to fix that.
  if (name === "msg_id" && value === null) {
    return "'msg_id' must be an integer or left out, got null";
  }
  const schema = COMMON_FIELDS.get(name);
  return schema ? checkValue(value, schema, name) : `unknown field '${name}'`;
}

/**
 * Returns the first problem in a value. `path` names the value, such as
 * "msgs.k1[0]".
 */
function checkValue(
  value: unknown,
  schema: Schema,
  path: string,
): string | undefined {
  if (typeof schema === "string" || "literal" in schema || "oneOf" in schema) {
    return matches(value, schema, path)
      ? undefined
      : describeMismatch(value, schema, path);
  }
  if ("mapOf" in schema) {
    if (!isJsonObject(value)) return describeMismatch(value, schema, path);
    return checkMap(value, schema.mapOf, path);
  }
  if ("listOf" in schema) {
    if (value === null) return undefined;
    if (!Array.isArray(value)) return describeMismatch(value, schema, path);
    return checkList(value, schema.listOf, path);
  }
  if (!Array.isArray(value) || value.length !== schema.tuple.length) {
    return describeMismatch(value, schema, path);
  }
  return checkTuple(value, schema.tuple, path);
}

/** A schema whose mismatch is reported for the whole value, not for an element. */
type WholeValueSchema = Extract<
  Schema,
  string | { literal: unknown } | { oneOf: unknown }
>;

function matches(
  value: unknown,
  schema: WholeValueSchema,
  path: string,
): boolean {
  if (typeof schema === "string") return TYPE_PREDICATES[schema](value);
  if ("literal" in schema) return value === schema.literal;
  return schema.oneOf.some((option) =>
    checkValue(value, option, path) === undefined
  );
}

function checkMap(
  map: Record<string, unknown>,
  schema: Schema,
  path: string,
): string | undefined {
  for (const [key, value] of Object.entries(map)) {
    const problem = checkValue(value, schema, `${path}.${key}`);
    if (problem) return problem;
  }
  return undefined;
}

function checkList(
  list: readonly unknown[],
  schema: Schema,
  path: string,
): string | undefined {
  // Fast path: lists can be long, so avoid building a path for each valid item.
  if (typeof schema === "string" && list.every(TYPE_PREDICATES[schema])) {
    return undefined;
  }
  for (const [i, item] of list.entries()) {
    const problem = checkValue(item, schema, `${path}[${i}]`);
    if (problem) return problem;
  }
  return undefined;
}

function checkTuple(
  tuple: readonly unknown[],
  schemas: readonly Schema[],
  path: string,
): string | undefined {
  for (const [i, schema] of schemas.entries()) {
    const problem = checkValue(tuple[i], schema, `${path}[${i}]`);
    if (problem) return problem;
  }
  return undefined;
}

/** Describes a value of the wrong type, with a hint for two common mistakes. */
function describeMismatch(
  value: unknown,
  schema: Schema,
  path: string,
): string {
  const json = canonical(value);
  const shown = excerpt(json, 0, MAX_EXCERPT_LENGTH);
  const text = `'${path}' must be ${describeSchema(schema)}, got ${shown}`;
  if (shown.includes("[object Promise]")) return `${text}: await the promise`;
  const expectsList = typeof schema !== "string" &&
    ("listOf" in schema || "tuple" in schema);
  if (expectsList && json === "{}") {
    return `${text}, which is an empty map, or a set printed as one`;
  }
  return text;
}

/**
 * Describes a schema for use in a sentence, such as "a list of [integer, any]".
 */
function describeSchema(schema: Schema): string {
  if (typeof schema === "string") {
    return schema === "integer" ? "an integer" : `a ${schema}`;
  }
  if ("listOf" in schema) {
    return schema.listOf === "any"
      ? "a list"
      : `a list of ${formatSchema(schema.listOf)}`;
  }
  if ("mapOf" in schema) return `an object of ${formatSchema(schema.mapOf)}`;
  return formatSchema(schema);
}

/** Formats a schema concisely, such as "list of integer". */
export function formatSchema(schema: Schema): string {
  if (typeof schema === "string") return schema;
  if ("literal" in schema) return JSON.stringify(schema.literal);
  if ("listOf" in schema) return `list of ${formatSchema(schema.listOf)}`;
  if ("mapOf" in schema) return `object of ${formatSchema(schema.mapOf)}`;
  return "tuple" in schema
    ? `[${schema.tuple.map(formatSchema).join(", ")}]`
    : schema.oneOf.map(formatSchema).join(" or ");
}
