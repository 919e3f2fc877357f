/**
 * The types of `send` and `rpc`. One signature serves nodes with and without a
 * protocol, because the compiler reports vague errors when no overload matches.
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
 * The branches are inlined, because helper types would have to be exported too.
 */
export type RpcReply<P, T> =
  & (IsUntyped<P> extends true ? T & Body
    : unknown extends T ? T & Body
    // This lookup handles the last row of the table. With concrete types, the index
    // is `any`, so the result is `unknown`, which doesn't affect the intersection.
    // While `P` or `T` is generic, the compiler uses the index "generic" instead.
    : [T] extends [keyof P] ? { generic: T & Body; [known: string]: unknown }[
        // deno-lint-ignore no-explicit-any -- see above
        [T] extends [keyof P] ? any : "generic"
      ]
    // The body is `any`, or was cast to get past the protocol.
    : T & Body & (Body extends T ? ReplyOf<P, RequestType<P>> : unknown))
  & ReplyOf<P, T>;
