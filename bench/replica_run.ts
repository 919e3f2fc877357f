/** One round of `replica.ts`. The arguments are the URL of `lib/mod.ts`, the kind of value, and whether nodes have journals. */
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

const [url = "", kind = "", storage] = Deno.args;
const library: Library = await import(url);
const { journalsIn } = await import(
  new URL("protocols/raft/file_journal.ts", url).href
);
const directory = Deno.makeTempDirSync({ prefix: "gyre-bench-" });
const journal = storage === "journals" ? journalsIn(directory) : undefined;
const startMs = performance.now();
const [perSecond = NaN] = await throughput(library, NODE_COUNT, VALUES[kind], {
  journal,
});
const wallMs = performance.now() - startMs;
Deno.removeSync(directory, { recursive: true });
const sample: Sample = {
  "throughput, operations/s": perSecond,
  "wall time, ms": wallMs,
};
console.log(JSON.stringify(sample));
