import type { Frame } from "../../../playground/frame.ts";
import { SimulatedSession } from "../../../playground/worker/session.ts";
import { stopClock } from "../../support/stopped_clock.ts";

/**
 * A session that reaches each point of a run in one slice of time. The end of each
 * slice copies many states, which takes far longer than the simulation.
 *
 * It stops the clock during a call, so await each call before the next.
 */
export class UnslicedSession extends SimulatedSession {
  override async load(
    ...args: Parameters<SimulatedSession["load"]>
  ): Promise<Frame> {
    using _ = stopClock();
    return await super.load(...args);
  }

  override async seek(
    ...args: Parameters<SimulatedSession["seek"]>
  ): Promise<Frame> {
    using _ = stopClock();
    return await super.seek(...args);
  }
}
