/**
 * The result of the experiments on a failure that happens only if one thread is
 * held up while another runs: a thread switch.
 */
import type { LockWait } from "../../process/lock_experiment.ts";
import type { Place } from "../../languages/shared/place.ts";

/** A thread switch that experiments have shown to cause a failure. */
export interface ThreadSwitch {
  /** The runtime's word for a thread. */
  unit: string;
  /** The place of the switch; missing if no single place has sufficed. */
  place?: {
    node: string;
    /**
     * The user's calls that lead to the lock, innermost first. A program
     * without symbols has none.
     */
    frames: readonly Place[];
    /** The periods in which a thread waited there. */
    waits: readonly Omit<LockWait, "node">[];
  };
}
