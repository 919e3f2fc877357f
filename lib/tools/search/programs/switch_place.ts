/** Describes the place of a thread switch: its source lines, and the waits there. */
import type { Frame } from "../../languages/runtime.ts";
import type { Place } from "../../languages/shared/place.ts";
import { parseStacks } from "../../runner/threads/stacks.ts";
import type { ThreadSwitch } from "../../runner/threads/switch.ts";
import { sourceLine } from "../../source/source_line.ts";
import type { Played } from "../engine.ts";
import type { Experiments, Outcome, Variant } from "./experiments.ts";

/** The largest number of frames that are shown for a place. */
const MAX_FRAMES = 3;

/** The outcome of an experiment in which only the threads of `node` wait. */
export type OutcomeOnNode = Outcome & { node: string };

/**
 * Plays a variant again, and lets the runtime print the stack at its place. The
 * runtime knows inlined calls, even in a stripped program.
 */
export async function replayForFrames(
  experiments: Experiments,
  variant: Variant,
): Promise<readonly Frame[]> {
  const { run, record } = await experiments.play({
    ...variant,
    action: "print",
  });
  const [firstWait] = record.waits;
  if (firstWait === undefined) return []; // no thread has reached the place
  const { node, fromMs } = firstWait;
  // The log may have earlier stacks. A node's clock is at most 1 ms ahead of
  // its log.
  const sinceMs = fromMs - startMsOf(run) - 1;
  const lines = run.logs.filter((line) =>
    line.node === node && line.atMs >= sinceMs
  );
  return parseStacks(node, lines.map(({ text }) => text))?.threads[0] ?? [];
}

/** Returns the innermost frames of a place, and the waits there in ms since the first request. */
export function describePlace(
  { node, run, record }: OutcomeOnNode,
  frames: readonly Place[],
): NonNullable<ThreadSwitch["place"]> {
  const sinceStart = (ms: number) =>
    Math.round((ms - startMsOf(run)) * 1000) / 1000;
  const shown = withoutClosureCalls(frames).slice(0, MAX_FRAMES);
  return {
    node,
    frames: shown.map(({ name, file, line }) => (
      { name, file, line, code: sourceLine(file, line) }
    )),
    waits: record.waits.map(({ fromMs, untilMs }) => (
      { fromMs: sinceStart(fromMs), untilMs: sinceStart(untilMs) }
    )),
  };
}

/**
 * Drops the inner frames of a closure that is called from the line that defines
 * it. The frames in between add nothing.
 */
function withoutClosureCalls(frames: readonly Place[]): readonly Place[] {
  const [innermost] = frames;
  if (!innermost?.line) return frames;
  const outermostCall = frames.findLastIndex(({ file, line }) =>
    file === innermost.file && line === innermost.line
  );
  return frames.slice(outermostCall);
}

function startMsOf({ result: { startUs = 0 } }: Played): number {
  return startUs / 1000;
}
