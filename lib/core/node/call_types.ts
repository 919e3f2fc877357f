/**
 * The types of `send` and `rpc`. One signature serves nodes with and without a
 * protocol, because the compiler can't name a mistake among several overloads.
 */
import type { Body } from "../rpc/message.ts";
import type { SendBody } from "./handler.ts";
import type {
  IsUntyped,
  ReplyOf,
  RequestBody,
  RequestType,
  WithoutProtocol,
} from "./protocol.ts";

/**
 * The body parameter of {@linkcode Node.send} and {@linkcode Node.rpc}. With a
 * protocol `P`, `T` is the type of the request, such as `"read"`.
 *
 * The first two members of the union accept the right calls, without and with a
 * protocol. The third exists for the compiler's error if the protocol lacks `T`. For a
 * misspelt type, the error lists the protocol's types. For `rpc<Reply>(…)`, it quotes
 * the sentence below.
 */
export type CheckedBody<P, T> =
  | WithoutProtocol<P, SendBody>
  | RequestBody<P, T>
  | (IsUntyped<P> extends true ? never
    : [T] extends [keyof P] ? never
    : T extends string ? RequestBody<P, RequestType<P>>
    : SendBody & {
      type: "a type of the protocol, without a type argument for the reply";
    });

/**
 * The reply to {@linkcode Node.rpc}. If `T` is a type of request in the protocol,
 * the protocol defines it. Otherwise it has the fields of `T`.
 *
 * The last line supplies the protocol's reply. The conditional type adds `T & Body`
 * in all other cases: without a protocol, and if `T` is unknown or names no request.
 */
export type RpcReply<P, T> =
  & (IsUntyped<P> extends true ? T & Body
    : unknown extends T ? T & Body
    // This is `unknown`. But while `P` or `T` is generic, the compiler skips the
    // branch with `any` and picks `generic`, so `rpc<R>` returns an `R` there, too.
    : [T] extends [keyof P] ? { generic: T & Body; [known: string]: unknown }[
        // deno-lint-ignore no-explicit-any -- see above
        [T] extends [keyof P] ? any : "generic"
      ]
    // The body is `any`, or was cast to get past the protocol.
    : T & Body & (Body extends T ? ReplyOf<P, RequestType<P>> : unknown))
  & ReplyOf<P, T>;
