/** The small systems that `deno task verify explore` explores. */
import type { Explorable } from "../../../../lib/testing/sim/mod.ts";
import { Elections } from "./elections.ts";
import { Rpcs } from "./rpcs.ts";

/** A small system that can be explored. */
export interface World {
  /** Its description in the help. */
  title: string;
  /** Whether to take random walks, because the system is too large to explore completely. */
  walks?: boolean;
  /**
   * Creates the system in its initial state.
   *
   * @param print Prints a line of the transcript.
   */
  start(print?: (line: string) => void): Explorable;
}

/** The worlds, by name. */
export const WORLDS: Readonly<Record<string, World>> = {
  "rpcs": {
    title: "RPCs of three nodes, one of which is forwarded",
    start: (print) => new Rpcs({ nodes: 3, print }),
  },
  "rpcs-of-two": {
    title: "RPCs of two nodes",
    start: (print) => new Rpcs({ nodes: 2, print }),
  },
  "elections": {
    title: "Raft elections of three members, starting with a leader",
    start: (print) => new Elections({ scene: "leader", print }),
  },
  "elections-contested": {
    title: "the same, starting with two candidates in one term",
    start: (print) => new Elections({ scene: "contest", print }),
  },
  "elections-behind": {
    title: "the same, starting with a member that lacks a committed entry",
    start: (print) => new Elections({ scene: "behind", print }),
  },
  "elections-at-random": {
    title: "Raft elections of five members that may restart; random walks",
    walks: true,
    start: (print) => new Elections({ walks: true, print }),
  },
};
