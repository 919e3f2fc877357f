/** Measures how fast the nodes of `gyre up` answer again after an outage of a NATS server. */
import { freezeServer, restartServer } from "../tests/tools/up/outages.ts";
import { MS_AT_MOST, type Suite } from "./harness.ts";

const OUTAGES: Record<string, () => Promise<number>> = {
  "one of two servers freezes": freezeServer,
  "the server returns after 30 s": restartServer,
};

export default {
  rounds: 3,
  benchmarks: {
    outages: {
      title:
        "The time until all three nodes of lin-kv answer again. It should be less than 5 s.",
      variants: Object.keys(OUTAGES),
      run: async (variant) => ({
        [`recovery, ${MS_AT_MOST}`]: await OUTAGES[variant]!(),
      }),
    },
  },
} satisfies Suite;
