/** Haskell. Its runtime switches the user's threads itself. */
import type { Runtime } from "./runtime.ts";

export const haskell: Runtime = {
  name: "Haskell",
  recognizes: ({ has }) => has("GHC RTS") || has("libHSrts"),
  blindSpots: () => [{
    kind: "thread-races",
    bugs: "races between threads",
    step: "look for a read and a write of an IORef or MVar in separate steps",
  }],
};
