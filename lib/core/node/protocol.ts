/** Types for protocols: the requests, their fields, and the fields of their replies. */
import type { Body } from "../rpc/message.ts";

/**
 * A type of request in a protocol: the fields of the request's body and of the
 * reply's body, without `type`, `msg_id` and `in_reply_to`. A protocol is an
 * interface with an exchange for each type of request.
 */
export interface Exchange {
  /** The request's fields. */
  request: object;
  /** The reply's fields; `void` if there is no reply. */
  reply: object | void;
}

/** Marks a node that declares no protocol, and so allows any request with any fields. */
export interface Untyped {
  /** Distinguishes this type from others. No value has this field. */
  readonly "~untyped": never;
}

/** The types of a protocol's requests, such as `"read" | "write"`. */
export type RequestType<P> = keyof P & string;

/** The ids in a message's body. */
export interface BodyIds {
  /** The sender's id for this message. */
  msg_id?: number;
  /** In a reply: the `msg_id` of the request. */
  in_reply_to?: number;
}

/** The body of a protocol's request, without ids. `never` without a protocol. */
export type RequestBody<P, T> = IsUntyped<P> extends true ? never
  : T extends keyof P
    ? P[T] extends { request: infer Fields } ? { type: T } & Fields : never
  : never;

/** The fields of the reply to a protocol's request. */
export type ReplyFields<P, T> = P[Extract<T, keyof P>] extends
  { reply: infer Fields } ? Fields : never;

/** The result of a handler in a protocol: the reply's fields, and optionally its type. */
export type TypedResult<P, T extends keyof P> = ReplyFields<P, T> extends
  infer Fields
  // `infer` names the fields, so that each member of a union is tested separately.
  ? Fields extends void ? void : Fields & { type?: string | undefined }
  : never;

/** The protocol of `init`, the first request to every node. */
export interface InitProtocol {
  /** Gives a node its id, and the ids of all nodes. */
  init: {
    request: { node_id: string; node_ids: string[] };
    reply: Record<never, never> | void;
  };
}

/**
 * `true` for {@linkcode Untyped} and `any`, `false` for a protocol. The first test
 * detects `any`, the only type whose intersection with 1 includes 0.
 */
export type IsUntyped<P> = 0 extends 1 & P ? true
  : P extends Untyped ? true
  : false;

/**
 * The types of request that a node can handle: those of its protocol and
 * `init`, or any without a protocol.
 */
export type HandledType<P> = IsUntyped<P> extends true ? string
  : RequestType<P> | "init";

/** The fields of a node's reply to a type of request, including `init`. */
export type HandledReply<P, T> = T extends keyof P ? ReplyFields<P, T>
  : InitProtocol["init"]["reply"];

/**
 * The keys of a handler's result `R` that the reply's `Fields` lack, other than `type`
 * and the ids. `never` if `R` is an error, is `void`, or has a string index signature.
 */
export type Surplus<R, Fields> = R extends Error | void ? never
  : string extends keyof R ? never
  : Exclude<
    keyof R,
    // This condition always holds. It collects the keys of all members of a union.
    (Fields extends unknown ? keyof Fields : never) | keyof BodyIds | "type"
  >;

/** A type that no handler has. It makes the compiler report surplus fields by name. */
export interface SurplusFields<K> {
  /** The surplus fields. */
  readonly "~surplus": K;
}

/**
 * Resolves to `unknown` if the handler `F` returns only fields of the reply, and
 * otherwise to {@linkcode SurplusFields}, which causes a compile error.
 */
export type NoSurplus<F, Fields> = F extends (...args: never) => infer R
  ? [Surplus<Awaited<R>, Fields>] extends [never] ? unknown
  : SurplusFields<Surplus<Awaited<R>, Fields>>
  : unknown;

/** The body of a reply that an RPC resolves with. Any body without a protocol. */
export type ReplyOf<P, T> = IsUntyped<P> extends true ? Body
  :
    & ReplyFields<P, T>
    & { type: string }
    & BodyIds;

/** `X` for a node without a protocol, otherwise `never`. */
export type WithoutProtocol<P, X> = P extends Untyped ? X : never;
