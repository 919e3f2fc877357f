/**
 * Classifies the kinds of problems. Code that treats several kinds alike asks for
 * a trait, so a new kind needs only a row here.
 */
import type { Facts, FindingKind } from "./facts.ts";

/** The properties that several kinds of problems share. */
export interface Traits {
  /**
   * The thing that may be missing:
   * - `addition`: a value or an amount that a client has added.
   * - `update`: a change that another operation has made or seen.
   * - `removal`: the removal of an RPC's callback.
   * - `success`: a successful reply to a request that had to get one.
   */
  lacks?: "addition" | "update" | "removal" | "success";
  /**
   * The likely mistake is a step that never happened, such as a retry. Other
   * problems that lack something may as well come from a wrong step.
   */
  isOmission?: true;
  /** One operation may have missed a write that another has made or seen. */
  isDispute?: true;
  /** No order explains the operations. Without one of them, the others may be legal. */
  isContradiction?: true;
  /** Maelstrom can't read a printed line as the message that the node meant. */
  isMisprint?: true;
  /** A correct node never has this problem, however slow its machine is. */
  holdsDespiteDelays?: true;
}

/** The traits of each kind of problem. */
export const TRAITS: Readonly<Record<FindingKind, Traits>> = {
  "malformed-result": { holdsDespiteDelays: true },
  "wrong-value": {},
  "wrong-sum": { lacks: "addition", isOmission: true },
  "missing-values": { lacks: "addition", isOmission: true },
  "kept-callback": { lacks: "removal", isOmission: true },
  "mishandled-callback": {},
  "unsent-value": { holdsDespiteDelays: true },
  "duplicate": { holdsDespiteDelays: true },
  "stale-read": { lacks: "update", isOmission: true, isDispute: true },
  "disagreement": { lacks: "update", isDispute: true },
  "wrong-order": { holdsDespiteDelays: true },
  "dirty-read": { holdsDespiteDelays: true },
  "lost-update": { isDispute: true, holdsDespiteDelays: true },
  "cycle": { isDispute: true, isContradiction: true, holdsDespiteDelays: true },
  "not-linearizable": {
    isDispute: true,
    isContradiction: true,
    holdsDespiteDelays: true,
  },
  "unavailable": { lacks: "success" },
  "none-succeeded": { lacks: "success", isOmission: true },
  "no-final-read": {},
  "unchecked": {},
  "no-progress": { lacks: "success" },
  "no-recovery": { lacks: "success" },
  "data-race": { holdsDespiteDelays: true },
  "no-set-up": {},
  "unsupported": {},
  "malformed-reply": { holdsDespiteDelays: true },
  "repeated-reply": {},
  "overdue-reply": {},
  "unknown-receiver": {},
  "misread-output": { isMisprint: true },
  "invalid-output": { isMisprint: true },
};

/**
 * Returns the traits of a problem. It has none if a user's checker has left out
 * the kind, or has made one up.
 */
export function traitsOf(problem: Facts | undefined): Traits {
  return (problem?.kind && TRAITS[problem.kind]) || {};
}

/** Whether a result may lack data that a client or another node had. */
export function lacksData(problem: Facts): boolean {
  const { lacks } = traitsOf(problem);
  return lacks === "addition" || lacks === "update";
}
