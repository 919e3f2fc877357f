/** One round of `replica.ts`. The arguments are the URL of `lib/mod.ts` and the kind of value. */
import type { Sample } from "./harness.ts";
import { type Library, throughput } from "./raft_throughput.ts";

const NODE_COUNT = 3;
const ITEMS_PER_OBJECT = 10;

const VALUES: Record<string, (number: number) => unknown> = {
  numbers: (number) => number,
  objects: (number) => ({
    owner: `client ${number}`,
    items: Array.from(
      { length: ITEMS_PER_OBJECT },
      (_, id) => ({ id, number }),
    ),
  }),
};

const [url = "", kind = ""] = Deno.args;
const library: Library = await import(url);
const [perSecond = NaN] = await throughput(library, NODE_COUNT, VALUES[kind]);
const sample: Sample = { "throughput, operations/s": perSecond };
console.log(JSON.stringify(sample));
