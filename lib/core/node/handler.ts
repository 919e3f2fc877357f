/** Types of handlers, of their results, and of bodies to send. */
import type { Body, Message } from "../rpc/message.ts";
import type { RpcOptions } from "./call_options.ts";
import type {
  BodyIds,
  HandledReply,
  InitProtocol,
  IsUntyped,
  NoSurplus,
  RequestBody,
  RequestType,
  TypedResult,
} from "./protocol.ts";

/** The body of a message to send. The node adds the ids. */
// deno-lint-ignore no-explicit-any -- with `unknown` no type declared as an interface would fit
export type SendBody = { type: string; [key: string]: any };

/**
 * The body of a reply. The node adds the ids, and `type` defaults to `<request
 * type>_ok`. A `type` that was copied from the request or from another node's reply
 * is also replaced with that default, unless it is "error".
 */
// deno-lint-ignore no-explicit-any -- for the same reason as in `SendBody`
export type ReplyBody = { type?: string | undefined; [key: string]: any };

/**
 * The result of a handler: the reply's body, such as `{}` to acknowledge. If a
 * handler returns nothing, no reply is sent, and the log says so once per type:
 * at level `info` for clients' requests, `debug` for other nodes' messages. An
 * `Error` is treated as if thrown. A result that is not a plain object, such
 * as an array or a `Map`, becomes error 13.
 */
export type HandlerResult = ReplyBody | void;

/**
 * Handles the requests of one type. An {@linkcode RpcError} that it throws becomes
 * the reply. Any other error becomes error 13, and is logged.
 *
 * `limits` are options for the handler's own RPCs. They have a `deadline` if the
 * request has a `deadline_ms`. The handler must pass them on itself, because
 * browsers have no `AsyncLocalStorage`.
 * The deadline doesn't account for the time that the request spent in transit.
 */
export type Handler<B = Body> = (
  request: Message<B & Body>,
  limits: RpcOptions,
) => HandlerResult | PromiseLike<HandlerResult>;

/** Handles the requests of one type of a protocol: see {@linkcode Handler}. */
export type TypedHandler<P, T extends RequestType<P>> = (
  request: Message<RequestBody<P, T> & BodyIds>,
  limits: RpcOptions,
) => TypedResult<P, T> | PromiseLike<TypedResult<P, T>>;

/**
 * The handler of a type of request in a protocol. Every node can handle `init`,
 * even if its protocol does not include it.
 */
export type HandlerOf<P, T> = T extends RequestType<P> ? TypedHandler<P, T>
  : TypedHandler<InitProtocol, "init">;

/**
 * The handler parameter of {@linkcode Node.on}. Without a protocol, this is a
 * {@linkcode Handler}. With a protocol, it is `F`, which may return only the fields
 * that the protocol declares for the reply.
 */
export type CheckedHandler<P, T, B, F> = IsUntyped<P> extends true ? Handler<B>
  : F & NoSurplus<F, HandledReply<P, T>>;
