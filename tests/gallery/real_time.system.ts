/** Without the tracer, the gallery's nodes in Python and JavaScript name their marked lines, too. */
import { assert } from "@std/assert";
import { byForm } from "../support/form.ts";
import { outcome } from "../support/outcome.ts";
import { GYRE } from "../support/gyre.ts";
import { type Entry, readEntry } from "./entry.ts";
import { pickNames, readNames, WANTED } from "./selection.ts";
import { assertBugNamed, folderFor } from "./transcript.ts";

/** The runs mostly wait, so several share the machine. */
const AT_ONCE = 6;
/** The short form has no races, whose repeat may differ on a busy machine. */
const SHORT = /^(task_dies|kafka_forwards_wrongly)\./;

/** In real time, the nodes keep up with this flood. Maelstrom accepts the run, and a pass has no lines. */
const PASSES = "flood_of_errors.cjs";
/** Whether seq-kv gives a final read an old value is chance, unless virtual time fixes the order. */
const NEEDS_SEED = /^(stale_read_of_object|counter_with_format)\./;
/** These run one by one at the end. On a busy machine, Gyre judges no latencies, and a very short test has too few requests. */
const ALONE = /^(broadcast_misses_limit|kafka_)/;

/** In real time, a seed doesn't force a race. With these options, latencies decide it, and it has many chances. */
const OPTIONS: Record<string, string[]> = {
  "kafka_counter_goes_back.cjs": [
    "--latency=10",
    "--rate=100",
    "--time-limit=10",
  ],
  // A busy machine sends too few requests in the entry's 0.1 s.
  "kafka_forwards_wrongly.cjs": ["--time-limit=1"],
  "txn_locks_cross.cjs": ["--latency=5", "--concurrency=10"],
};

const picked = pickNames(readNames(), WANTED);
const entries = [
  ...picked.programs.map((name) => readEntry("programs", name)),
  ...picked.entries.map((name) => readEntry("entries", name)),
].filter((
  { name, bug, commands },
) =>
  bug?.isNamed && commands[0]![0] !== "leaks" && name !== PASSES &&
  !NEEDS_SEED.test(name) &&
  /\.(py|cjs)$/.test(name) &&
  (WANTED !== undefined || byForm(SHORT, /./).test(name))
);

async function check(entry: Entry): Promise<void> {
  const args = entry.commands[0]!.filter((arg, i, all) =>
    arg !== "--virtual-time" && arg !== "--date" && all[i - 1] !== "--date"
  );
  args.push(...OPTIONS[entry.name] ?? []);
  const { stdout, stderr } = await outcome([...GYRE, ...args], {
    cwd: folderFor(entry, entry.source),
    env: { GYRE_NATIVE: "off" },
  });
  try {
    assertBugNamed(entry, stdout);
  } catch (cause) {
    throw new Error(`gyre ${args.join(" ")}\n${stderr}${stdout}`, { cause });
  }
}

Deno.test("gallery in real time", async (t) => {
  assert(
    entries.length > 0,
    `GYRE_ENTRY=${WANTED} picks no entry that runs in real time. Pick a node in Python or JavaScript whose bug Gyre names.`,
  );
  const step = (entry: Entry) =>
    t.step({
      name: entry.name,
      fn: () => check(entry),
      ...{
        sanitizeOps: false,
        sanitizeResources: false,
        sanitizeExit: false,
      },
    });
  const left = entries.filter(({ name }) => !ALONE.test(name)).values();
  await Promise.all(Array.from({ length: AT_ONCE }, async () => {
    for (const entry of left) await step(entry);
  }));
  for (const entry of entries) {
    if (ALONE.test(entry.name)) await step(entry);
  }
});
