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
 */
export type CheckedBody<P, T> =
  // Without a protocol: any body.
  | WithoutProtocol<P, SendBody>
  // With a protocol: the request of the type `T`.
  | RequestBody<P, T>
  // This member only improves the compiler's error if the protocol lacks `T`.
  | (IsUntyped<P> extends true ? never
    : [T] extends [keyof P] ? never
    // For a misspelt type, the error lists the protocol's types.
    : T extends string ? RequestBody<P, RequestType<P>>
    // For `rpc<Reply>(…)`, the error quotes this sentence.
    : SendBody & {
      type: "a type of the protocol, without a type argument for the reply";
    });

/**
 * The reply to {@linkcode Node.rpc}.
 *
 * | protocol | call                          | reply                          |
 * | -------- | ----------------------------- | ------------------------------ |
 * | none     | `rpc<R>(dest, body)`          | `R & Body`                     |
 * | known    | `rpc(dest, { type: "read" })` | the protocol's reply to `read` |
 * | known    | `rpc(dest, body as any)`      | any reply of the protocol      |
 * | generic  | `rpc<R>(dest, body)`          | `R & Body`                     |
 *
 * The branches have no names of their own, as each name would have to be exported.
 */
export type RpcReply<P, T> =
  & (IsUntyped<P> extends true ? T & Body
    : unknown extends T ? T & Body
    // For concrete types, this lookup gives `unknown`, and adds nothing. While `P` or
    // `T` is generic, the compiler skips the branch with `any`, and looks up `generic`.
    : [T] extends [keyof P] ? { generic: T & Body; [known: string]: unknown }[
        // deno-lint-ignore no-explicit-any -- see above
        [T] extends [keyof P] ? any : "generic"
      ]
    // The body is `any`, or was cast to get past the protocol.
    : T & Body & (Body extends T ? ReplyOf<P, RequestType<P>> : unknown))
  & ReplyOf<P, T>;
