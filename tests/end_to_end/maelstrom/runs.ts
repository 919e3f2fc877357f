/** The runs of `deno task verify maelstrom`: the options of Maelstrom and of the binary. */
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import { quantile } from "npm:simple-statistics@8.0.1";
import { answers, missingKeys, recoveriesMs, silencesMs } from "./history.ts";

/** A run of Maelstrom. */
export interface Run {
  /** Maelstrom's workload, and the name of the binary's subcommand. */
  workload: string;
  /** Further arguments of the binary. */
  args?: readonly string[];
  /** Further options of Maelstrom. */
  options: readonly string[];
}

const run = (workload: string, options: string, args = ""): Run => ({
  workload,
  options: options.split(" "),
  args: args === "" ? [] : args.split(" "),
});

/** The runs, ordered by workload. */
export const RUNS: readonly Run[] = [
  run("echo", "--node-count 1"),
  run(
    "unique-ids",
    "--node-count 3 --rate 1000 --availability total --nemesis partition",
  ),
  // For comparison, Maelstrom's own services. The nodes send each other no messages.
  run("unique-ids", "--node-count 3 --concurrency 20n --rate 100000"),
  ...["grid", "line", "total", "tree4"].map((topology) =>
    run("broadcast", `--node-count 5 --rate 10 --topology ${topology}`)
  ),
  run("broadcast", "--node-count 5 --rate 10 --nemesis partition"),
  ...["speed", "thrift"].map((aim) =>
    run(
      "broadcast",
      "--node-count 25 --rate 100 --latency 100",
      `--aim ${aim}`,
    )
  ),
  ...["speed", "thrift"].map((aim) =>
    run(
      "broadcast",
      "--node-count 25 --rate 100 --latency 100 --nemesis partition --nemesis-interval 4",
      `--aim ${aim}`,
    )
  ),
  run("g-set", "--node-count 5 --rate 100 --nemesis partition"),
  run("g-counter", "--node-count 3 --rate 100 --nemesis partition"),
  run("pn-counter", "--node-count 3 --rate 100 --nemesis partition"),
  ...[3, 5, 7].flatMap((nodes) =>
    [
      "--concurrency 4n --rate 30",
      "--concurrency 20n --rate 100000", // Maelstrom's maximum
      "--concurrency 4n --rate 1000 --nemesis partition --nemesis-interval 5",
    ].map((options) => run("lin-kv", `--node-count ${nodes} ${options}`))
  ),
  run(
    "lin-kv",
    "--node-count 3 --concurrency 4n --rate 100 --latency 100 --nemesis partition",
  ),
  run("kafka", "--node-count 2 --concurrency 2n --rate 1000"),
  ...[2, 5].map((nodes) =>
    run(
      "kafka",
      `--node-count ${nodes} --concurrency 2n --rate 1000 --nemesis partition`,
    )
  ),
  run(
    "kafka",
    "--node-count 3 --concurrency 2n --rate 1000 --nemesis partition",
    "--log raft",
  ),
  ...["read-uncommitted", "read-committed"].map((model) =>
    run(
      "txn-rw-register",
      `--node-count 2 --concurrency 2n --rate 1000 --consistency-models ${model} --availability total --nemesis partition`,
    )
  ),
  run(
    "txn-rw-register",
    "--node-count 3 --concurrency 4n --rate 1000 --consistency-models strict-serializable --nemesis partition",
    "--on raft",
  ),
  run(
    "txn-list-append",
    "--node-count 3 --concurrency 4n --rate 1000 --consistency-models strict-serializable --nemesis partition",
  ),
];

/**
 * Returns the arguments of Maelstrom.
 *
 * @param bin The path of the binary.
 * @param seconds The time during which clients send requests.
 */
export function commandLine(
  { workload, options, args = [] }: Run,
  bin: string,
  seconds: number,
): string[] {
  return [
    ...["test", "-w", workload, "--bin", bin, ...options],
    ...["--time-limit", String(seconds), "--", workload, ...args],
  ];
}

/** Returns a short description of a run. */
export function title({ workload, options, args = [] }: Run): string {
  const told = options.join(" ").replaceAll("--", "");
  return [workload, ...args.length > 0 ? [args.join(" ")] : [], told].join(" ");
}

/** Returns a value in Maelstrom's results: the key of the first map with a name. */
function field(edn: string, map: string, key: string): string | undefined {
  const from = edn.indexOf(`:${map} {`);
  if (from < 0) return undefined;
  const inside = edn.slice(from, edn.indexOf("}", from));
  return inside.match(RegExp(`[{\\s]${key} ([^\\s,}]+)`))?.[1];
}

/** Formats a number with four significant digits. */
const short = (text: string) => String(Number(Number(text).toPrecision(4)));

/**
 * Returns the share of successful operations, rounded down. Reads of keys that do not
 * exist are successful. It ignores `cas`, most of which fail because they expect
 * another value, and operations that crash Maelstrom's own clients, as in `kafka`.
 */
function availability(edn: string, history: string): number | undefined {
  const kinds = edn.slice(edn.indexOf(":by-f {")).matchAll(
    /:([\w-]+) \{:valid\? \w+,\s+:count (\d+),\s+:ok-count (\d+)/g,
  );
  let [all, ok] = [0, missingKeys(history)];
  for (const [, kind, count, okCount] of kinds) {
    if (kind === "crash" || kind === "cas") continue;
    all += Number(count);
    ok += Number(okCount);
  }
  return all === 0 ? undefined : Math.floor(ok * 1e5 / all) / 1e5;
}

/**
 * Returns the measurements of a run.
 *
 * @param edn Maelstrom's `results.edn`.
 * @param history Its `history.edn`, if the run has one.
 */
export function figures(edn: string, history = ""): string {
  const between = field(edn, "servers", ":msgs-per-op");
  const all = field(edn, "all", ":msgs-per-op");
  const available = availability(edn, history);
  const known = ["0.5", "0.99", "1"].map((part) =>
    field(edn, "stable-latencies", part.replace(".", "\\."))
  );
  const lag = field(edn, "worst-realtime-lag", ":lag");
  const recoveries = recoveriesMs(history);
  const silences = silencesMs(history);
  const { perSecond, latenciesMs } = answers(history);
  return [
    ...between ? [`${short(between)} messages/op between servers`] : [],
    ...all ? [`${short(all)} in all`] : [],
    ...available === undefined ? [] : [`availability ${available}`],
    ...latenciesMs.length > 0
      ? [
        `${short(String(perSecond))} answers/s, each within ${
          [0.5, 0.99].map((part) => quantile(latenciesMs, part).toFixed(1))
            .join(" / ")
        } ms (median / p99)`,
      ]
      : [],
    ...known.every((ms) => ms !== undefined)
      ? [`known after ${known.join(" / ")} ms (median / p99 / max)`]
      : [],
    ...lag ? [`polls at most ${Number(lag).toFixed(1)} s behind`] : [],
    ...recoveries.length > 0
      ? [`known ${Math.max(...recoveries)} ms after a heal at the latest`]
      : [],
    ...silences.length > 0
      ? [`a success ${Math.max(...silences)} ms after a heal at the latest`]
      : [],
  ].join(", ");
}
