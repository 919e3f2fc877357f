/** A space-time diagram of a simulation, drawn from its trace. */
import { parseJson } from "../../util/json.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import type { KnownEvent } from "../trace/known_event.ts";
import { layOut } from "./layout.ts";
import type { DiagramOptions } from "./options.ts";
import { drawPages } from "./pages.ts";

/** A line of a trace. Its fields are not validated. */
type ParsedEvent = KnownEvent | { e: "complete" };

/**
 * Draws a trace as SVG. Time runs downwards. Each client, node and service has
 * a lane, and each message is an arrow with the colour of its type. A lost
 * message ends in a cross. An error is red, or brown if it is definite (the
 * request had no effect). A thin bar beside a lane is a pending RPC: green if
 * it got its reply, red if it timed out.
 *
 * To annotate lanes, add a line `{ t, e: "note", texts: { n1: "leads" } }` to
 * the trace.
 *
 * Time is not to scale: each event has its own row, and gaps without events are
 * shortened. The axis shows the time. A diagram that is taller than 32,767 px,
 * the limit of most viewers, has several pages: this function returns the first
 * page, and {@linkcode diagrams} returns all pages.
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
 * @param trace The events, as lines of JSON.
 * @param options The part to draw, and its appearance.
 * @throws {SyntaxError} A line of the trace is not JSON.
 * @throws {RangeError} `fromMs` is negative or after `toMs`, `laneGap` is not
 *   positive, one of these is `NaN`, or `lanes` has an id without a lane.
 */
export function diagram(
  trace: Iterable<string>,
  options: DiagramOptions = {},
): string {
  return draw(trace, options)[0];
}

/**
 * Draws a trace as {@linkcode diagram} does, and returns all pages.
 *
 * @param trace The events, as lines of JSON.
 * @param options The part to draw, and its appearance.
 * @returns The SVG of each page, at least one.
 * @throws {SyntaxError} A line of the trace is not JSON.
 * @throws {RangeError} `fromMs` is negative or after `toMs`, `laneGap` is not
 *   positive, one of these is `NaN`, or `lanes` has an id without a lane.
 */
export function diagrams(
  trace: Iterable<string>,
  options: DiagramOptions = {},
): string[] {
  return draw(trace, options);
}

function draw(
  trace: Iterable<string>,
  options: DiagramOptions,
): NonEmpty<string> {
  const events = Array.from(trace, (line): ParsedEvent => parseJson(line));
  // The completion of a client's operation is not drawn, and must not count
  // as an event of the chosen time span.
  const relevant = events.filter((event) => event.e !== "complete");
  return drawPages(layOut(relevant, options));
}
