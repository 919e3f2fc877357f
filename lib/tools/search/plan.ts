/** The settings of a search. */
import type { SearchedChallenge } from "./beyond_challenge.ts";
import type { SeedPlan } from "./seed_queue.ts";

/** The search that a command line asks for. */
export interface SearchPlan extends SeedPlan {
  /** The time for shrinking; 0 skips it. */
  shrinkMs: number;
  challenge: SearchedChallenge | undefined;
  /**
   * Whether the user's node gets faults of all kinds, although the user named
   * none.
   */
  drawsAllFaults?: boolean;
  /**
   * If this machine can't run native programs in virtual time: how to fix that.
   */
  virtualTimeFix?: string | undefined;
  /** Whether `--real-time` is the next step if there is no verdict. */
  offersRealTime?: boolean;
  /** Whether this is the short search of a watch. Its test may pass because it has fewer clients. */
  precedesTest?: boolean;
  /** Whether the verdict can't wait for the experiments that find the line of a race. */
  skipsExperiments?: boolean;
  /** Whether to print one line of JSON instead of text. */
  json: boolean;
  /** Whether a pass lists all that it has not checked, however long the list is. */
  isVerbose?: boolean;
}
