/** A leader copies its entry of an earlier term, which a rival's entry can still replace. This is figure 8 of Raft's paper. */
import { AFTER_REPLIES, type PlanWriter } from "../plan_writer.ts";
import { AT_ONCE } from "./reign.ts";

/** The first leader returns for this share of an election, which lets it send a few heartbeats. */
const IDLE_SHARE = 0.8;

/** Adds two leaders that each keep a write to themselves, and then return in turn. */
export function addOldEntry(writer: PlanWriter): void {
  writer.cut("nobody");
  writer.write("leader");
  writer.cut("leader-and-followers", AFTER_REPLIES);
  writer.write("cut-off");
  writer.cut("leader", AT_ONCE);
  writer.write("cut-off");
  writer.cut("leader", { pauseMs: IDLE_SHARE * writer.electionMs });
  writer.write("leader");
  writer.cut("nobody", AFTER_REPLIES);
}
