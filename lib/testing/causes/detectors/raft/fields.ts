/** Reads the fields of Raft's paper from a message, in any usual spelling. */
import { stringifyExact } from "../../../../util/exact_json.ts";
import { isObject } from "../../../../util/is_object.ts";
import type { TracedMessage } from "../../messages/message.ts";
import { isCollection } from "../../messages/relevance.ts";

/** The spellings of each field, in lower case and without separators. */
const SPELLINGS = {
  term: /^(current|leaders?|candidates?)?term(id|num|number)?$/,
  prevIndex:
    /^(prev|previous|prefix)(log|entry)?(index|idx|len|length)$|^prevlog$/,
  prevTerm: /^(prev|previous|prefix)(log|entry)?term$/,
  entries: /^((log|new)?entries|logs?|suffix)$/,
  commit: /^(leaders?)?commit(t?ed)?(index|idx|len|length|logs)?$/,
  lastIndex: /^(last(log|entry)?(index|idx)|loglen(gth)?)$/,
  lastTerm: /^(last(log|entry)?|log)term$/,
  granted: /^(is)?(vote|voted|(vote)?grant(ed)?|grantvote)$/,
  success: /^(is)?(succ?ess|successful|ok|accepted)$/,
  /** The index in an entry, or the progress that a follower reports. */
  index: /^((log|match|matched|next|ack)?(index|idx)|match|ack)$/,
  leader: /^leader(id)?$/,
  /** The name of a Raft group, of which a node may run several. */
  group: /^(raft)?(group|shard|partition|range|region|instance|key)(id)?$/,
} as const;

/** The name of a field that Gyre knows. */
export type FieldName = keyof typeof SPELLINGS;

/** Matches the fields that say what kind of message this is. */
const TAG = /^(msg|message|rpc)?(type|kind)$|^(method|rpc)$/;
/** Matches the fields that identify a message or a node. */
const ID = /ids?$|^(inreplyto|from|to|src|dest|sender|candidate)$/;
/** Matches an object such as `prev_log: { index, term }`. */
const POSITION = /^(prev|previous|last)(log|entry)?(id)?$/;
/** Matches the initial of the sender's role, as in `cTerm` for a candidate's term. */
const ROLE_PREFIX = /^[cflv](?=[A-Z_])/;
/** The roles of the fields that a request for votes or an append doesn't need. */
const EXTRA_ROLES: ReadonlySet<Meaning["role"]> = new Set([
  "other",
  "id",
  "index",
]);
/** The number of objects in which the fields may be wrapped. */
const MAX_DEPTH = 3;

/** The contents of a message, or of a log entry. */
export interface Fields {
  /** The type, and any inner types and names of wrappers. */
  tags: string[];
  known: Partial<Record<FieldName, unknown>>;
  /** The remaining fields, except for ids. */
  others: Map<string, unknown>;
  /**
   * The fields that a request of Raft doesn't need, including ids. A name starts
   * with one dot for each wrapper.
   */
  extras: [name: string, value: unknown][];
}

/** A message between nodes, with its fields. */
export interface ReadMessage extends Fields {
  message: TracedMessage;
}

/** The meaning of a field's name. `plain` is the name in lower case, without separators. */
interface Meaning {
  plain: string;
  role: FieldName | "tag" | "id" | "other";
}

/** Reads the objects of one run, and remembers the meaning of each name. */
export class FieldReader {
  readonly #meanings = new Map<string, Meaning>();

  /** Returns the fields of an object, including those in wrappers such as `args`. */
  read(object: object, prefix = "", depth = 0): Fields {
    const fields: Fields = {
      tags: [],
      known: {},
      others: new Map(),
      extras: [],
    };
    for (const [name, value] of Object.entries(object)) {
      const { plain, role } = this.#meaningOf(prefix + name);
      const inner = this.#unwrap(plain, value, depth);
      if (inner) {
        addInnerFields(fields, plain, inner);
        continue;
      }
      if (EXTRA_ROLES.has(role)) fields.extras.push([name, value]);
      if (role === "tag") fields.tags.push(stringifyExact(value));
      else if (role === "other") fields.others.set(plain, value);
      else if (role !== "id") fields.known[role] = value;
    }
    return fields;
  }

  /** Returns the fields of a value that wraps a term or a position in the log. */
  #unwrap(name: string, value: unknown, depth: number): Fields | undefined {
    if (depth === MAX_DEPTH || !isObject(value)) return undefined;
    const prefix = POSITION.test(name) ? name.replace(/id$/, "") : "";
    const inner = this.read(value, prefix, depth + 1);
    const { term, prevTerm, lastTerm, granted, success } = inner.known;
    const isWrapper = [term, prevTerm, lastTerm, granted, success]
      .some((field) => field !== undefined);
    return isWrapper ? inner : undefined;
  }

  #meaningOf(name: string): Meaning {
    let meaning = this.#meanings.get(name);
    if (meaning === undefined) {
      const plain = name.replace(ROLE_PREFIX, "").toLowerCase()
        .replace(/[^a-z\d]/g, "");
      meaning = { plain, role: roleOf(plain) };
      this.#meanings.set(name, meaning);
    }
    return meaning;
  }
}

function roleOf(name: string): Meaning["role"] {
  let field: FieldName;
  for (field in SPELLINGS) {
    if (SPELLINGS[field].test(name)) return field;
  }
  if (TAG.test(name)) return "tag";
  return ID.test(name) ? "id" : "other";
}

function addInnerFields(outer: Fields, wrapper: string, inner: Fields): void {
  // A position may be null while the log is empty, so it must not affect the tags.
  if (!POSITION.test(wrapper)) outer.tags.push(wrapper, ...inner.tags);
  outer.known = { ...inner.known, ...outer.known };
  for (const [name, value] of inner.others) outer.others.set(name, value);
  for (const [name, value] of inner.extras) {
    outer.extras.push([`.${name}`, value]);
  }
}

/** Returns a value if it is an integer. */
export function asInteger(value: unknown): number | undefined {
  return typeof value === "number" && Number.isInteger(value)
    ? value
    : undefined;
}

/** Whether a value is more than the default that Go writes for an unset field. */
export function isSet(value: unknown): boolean {
  return isCollection(value) ? Object.keys(value).length > 0 : Boolean(value);
}
