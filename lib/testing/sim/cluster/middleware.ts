/**
 * A hook that lets a scenario drop, delay or repeat the requests that a
 * simulated node handles.
 */
import type { AnyNode, Handler } from "../../../core/node/node.ts";

/** Returns the handler to register in place of the given one. */
export type Middleware = <B>(type: string, handler: Handler<B>) => Handler<B>;

const middlewareByNode = new WeakMap<AnyNode, Middleware[]>();

/**
 * Wraps each handler that a simulated node registers from now on. The
 * middleware that was added first sees a request first.
 */
export function addMiddleware(node: AnyNode, middleware: Middleware): void {
  const chain = middlewareByNode.get(node) ?? [];
  middlewareByNode.set(node, [...chain, middleware]);
}

/**
 * Wraps a handler in a node's middleware. Simulated nodes call this in `on`.
 */
export function applyMiddleware<B>(
  node: AnyNode,
  type: string,
  handler: Handler<B>,
): Handler<B> {
  const chain = middlewareByNode.get(node) ?? [];
  return chain.reduceRight((inner, wrap) => wrap(type, inner), handler);
}
