/** Scenes that restart a node just after it has promised something. It must remember that promise. */
import { AFTER_REPLIES, type PlanWriter } from "../plan_writer.ts";
import { AT_ONCE } from "./reign.ts";

/** A follower confirms an entry that only the leader has, too. It restarts, and the leader is cut off. */
export function addForgottenEntry(writer: PlanWriter): void {
  writer.cut("nobody");
  writer.write("leader");
  writer.cut("followers", AFTER_REPLIES);
  writer.write("leader");
  writer.restart("follower", { awaits: "follower" });
  writer.cut("leader", AFTER_REPLIES);
}

/** A voter restarts, and then hears from the leader of the term before. */
export function addForgottenTerm(writer: PlanWriter): void {
  writer.write("leader");
  writer.cut("leader", AFTER_REPLIES);
  writer.write("cut-off");
  restartVoters(writer);
  writer.cut("leader", AT_ONCE);
  writer.write("cut-off");
  writer.cut("nobody", { pauseMs: writer.electionMs / 2 });
}

/** A voter restarts, and then hears from a second candidate of the same term. */
export function addForgottenVote(writer: PlanWriter): void {
  writer.cut("nobody");
  writer.write("leader");
  writer.restart("leader", AFTER_REPLIES);
  restartVoters(writer);
  writer.cut("leader", AT_ONCE);
  writer.write("cut-off");
  writer.write("leader");
  writer.cut("nobody", AFTER_REPLIES);
}

/** A majority of five has two voters. With a pre-vote, only a node's second answer is its vote. */
function restartVoters(writer: PlanWriter): void {
  writer.restart("voter");
  writer.restart("voter");
}
