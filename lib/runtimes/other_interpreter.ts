/** Interpreters of which Gyre knows only that their locks aren't the user's. */
import type { Runtime } from "./runtime.ts";
import { betweenThreads } from "./shared/blind_spots.ts";

export const otherInterpreter: Runtime = {
  name: "another interpreter",
  recognizes: ({ name }) => /^(ruby|perl|beam\.smp)[\d.]*$/.test(name),
  blindSpots: (search) => betweenThreads(search, "n += 1"),
};
