/** A space-time diagram of a simulation, drawn from its trace. */
import { type DiagramOptions, Layout } from "./layout.ts";
import { drawPages } from "./svg.ts";

export type { Described, DiagramOptions } from "./layout.ts";

/**
 * Draws a trace as SVG. Time runs downwards. Each client, node and service has a
 * lane, and each message is an arrow with the colour of its type. A lost message
 * ends in a cross. An error is red, or brown if it is definite. A thin bar beside
 * a lane is a pending RPC: green if it got its reply, red if it timed out.
 *
 * To write on lanes, add a line `{ t, e: "note", texts: { n1: "leads" } }` to the
 * trace.
 *
 * Time is not to scale: each event has its own row, and gaps without events are
 * shortened. The axis shows the time. A diagram that is higher than 32,767 px, the
 * limit of most viewers, has several pages: this function returns the first,
 * {@linkcode diagrams} all of them.
 *
 * @example
 * ```ts
 * import { callbacks } from "@gyre/node";
 * import { callbacksWorkload, diagram, Simulation } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const trace: string[] = [];
 * await new Simulation({
 *   seed: 1,
 *   setUp: callbacks,
 *   workload: callbacksWorkload,
 *   operations: 5,
 *   onTrace: (line) => trace.push(line),
 * }).run();
 * assertEquals(diagram(trace).startsWith("<svg"), true);
 * ```
 *
 * @param options The part to draw, and its appearance.
 * @throws {RangeError} An option is out of range.
 */
export function diagram(
  trace: Iterable<string>,
  options: DiagramOptions = {},
): string {
  return diagrams(trace, options)[0]!;
}

/**
 * Draws a trace as {@linkcode diagram} does, and returns all pages.
 *
 * @param options The part to draw, and its appearance.
 * @returns The SVG of each page, at least one.
 * @throws {RangeError} An option is out of range.
 */
export function diagrams(
  trace: Iterable<string>,
  options: DiagramOptions = {},
): string[] {
  const events = [...trace].map((line) => JSON.parse(line));
  return drawPages(new Layout(events, options));
}
