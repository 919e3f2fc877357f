/** Checks options that `TestNode` and `Simulation` have in common. */
import type { Service } from "../maelstrom/services.ts";
import { NODE_OPTIONS as ALL_NODE_OPTIONS } from "../../core/node/options.ts";
import { show } from "../../core/rpc/message.ts";

/**
 * The option names of `T`, as the keys of an object. Unlike with an array, the
 * compiler reports a missing name.
 */
export type Names<T> = Readonly<Record<keyof Required<T>, true>>;

const { clock: _, ...optionsWithoutClock } = ALL_NODE_OPTIONS;

/**
 * The names of a node's options, except `clock`: tests and simulations supply
 * their own clock.
 */
export const NODE_OPTIONS: Omit<typeof ALL_NODE_OPTIONS, "clock"> =
  optionsWithoutClock;

/**
 * Checks the `services` option.
 *
 * @param services Services by id. `null` removes a default service.
 * @throws {TypeError} The option or a service is not an object, or a service
 *   has no `handle` method.
 */
export function checkServices(
  services: Record<string, Service | null> | undefined,
): void {
  if (services === undefined) return;
  checkObject(services, "services");
  for (const [id, service] of Object.entries(services)) {
    if (service === null) continue;
    checkObject(service, `services["${id}"]`);
    checkFunction(service.handle, `services["${id}"].handle`);
  }
}

/** Throws a `TypeError` unless an option is a function. */
export function checkFunction(value: unknown, name: string): void {
  if (typeof value === "function") return;
  throw new TypeError(
    `'${name}' must be a function, got ${show(value)}`,
  );
}

/** Throws a `TypeError` unless an option is an object. An array counts as one. */
export function checkObject(
  value: unknown,
  name: string,
): asserts value is Record<string, unknown> {
  if (typeof value === "object" && value !== null) return;
  throw new TypeError(
    `'${name}' must be an object, got ${show(value)}`,
  );
}
