/**
 * Gyre's support for Haskell. GHC's runtime schedules the user's threads
 * itself, so Gyre can't vary their order, and can only warn of races.
 */
import type { Runtime } from "./runtime.ts";

/** The runtime for Haskell. */
export const haskell: Runtime = {
  name: "Haskell",
  sources: { endings: ["hs"], isCompiled: true },
  recognizes: ({ has }) => has("GHC RTS") || has("libHSrts"),
  blindSpots: () => [{
    kind: "thread-races",
    bugs: "races between threads",
    step: "look for a read and a write of an IORef or MVar in separate steps",
  }],
};
