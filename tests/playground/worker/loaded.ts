/** Loads runs into a real session, as the page does. */
import "../../support/without_env.ts";
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import { strip } from "../../../playground/editor/strip.ts";
import type { Frame } from "../../../playground/frame.ts";
import type { ScriptedRun } from "../../../playground/protocol.ts";
import type { SimulatedSession } from "../../../playground/worker/session.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import { runScript } from "./samples.ts";
import { UnslicedSession } from "./unsliced_session.ts";

export function withScript(run: LinkedRun): ScriptedRun {
  if (run.source === undefined) return { run, script: undefined };
  const stripped = strip(run.source, "$loop");
  if ("failure" in stripped) throw new Error(stripped.failure.message);
  return { run, script: stripped.script };
}

/** A session at a time of a run. */
export async function loadAt(
  atMs: number,
  run: LinkedRun,
): Promise<{ session: SimulatedSession; frame: Frame }> {
  const session = new UnslicedSession(() => {}, runScript);
  const frame = await session.load(run, { atMs }, withScript(run).script);
  return { session, frame };
}

/** Plays at full speed in one slice of time, and returns the last frame. */
export async function playToEnd(session: SimulatedSession): Promise<Frame> {
  using _ = stopClock();
  let frame = await session.advance(Infinity);
  while (!frame.ended) frame = await session.advance(Infinity);
  return frame;
}
