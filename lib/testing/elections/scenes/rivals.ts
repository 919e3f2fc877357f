/** Two candidates ask for votes in the same term. If both win, each takes a write. */
import { AFTER_REPLIES, type PlanWriter } from "../plan_writer.ts";
import { AT_ONCE } from "./reign.ts";

/** Adds a tied election, and cuts off its winner before the rival hears from it. */
export function addRivals(writer: PlanWriter): void {
  writer.cut("nobody");
  writer.write("leader");
  writer.cut("leader", AFTER_REPLIES, { tiesElection: true });
  writer.cut("leader", AT_ONCE);
  writer.write("cut-off");
  writer.write("leader");
  writer.cut("nobody", AFTER_REPLIES);
}
