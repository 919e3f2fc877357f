/**
 * Measures the time and the memory that `gyre show` needs for the longest stored run.
 *
 * Usage: deno run -A bench/gyre_show.ts [VALUES], the number of values in each message
 */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import {
  NO_WORDS,
  readTestCommand,
} from "../lib/commands/test_options/options.ts";
import { writeMessages } from "../lib/tools/report/store/messages_file.ts";
import { TimedLogs } from "../lib/tools/report/store/timed_logs.ts";
import type { SentMessage } from "../lib/tools/runner/network.ts";
import { EMPTY_RESULT } from "../lib/tools/search/nodes/test_result.ts";

const MESSAGES = 500_000;
const NODES = 25;
const SHOW = new URL("../lib/commands/show/main.ts", import.meta.url).href;
const CONFIG = fileURLToPath(new URL("../deno.json", import.meta.url));
const OPTIONS = [
  [],
  ["--json"],
  ["--node", "n1"],
  ["--value", "47"],
  ["--key", "7"],
];

function messageOf(m: number, length: number): SentMessage {
  const [src, dest] = [`n${m % NODES}`, `n${(m + 1) % NODES}`];
  const values = Array.from({ length }, (_, i) => (m + i) % 1000);
  const body = { type: "gossip", values, msg_id: m };
  const line = JSON.stringify({ src, dest, body });
  return { sentUs: 50 * m, arrivedUs: 50 * m + 100_000, src, dest, line };
}

const length = Number(Deno.args[0] ?? 3);
const messages = Array.from(
  { length: MESSAGES },
  (_, m) => messageOf(m, length),
);
const { options } = readTestCommand({ "node-count": NODES }, NO_WORDS, {
  bin: "",
  args: [],
});
const directory = Deno.makeTempDirSync();
try {
  const result = { ...EMPTY_RESULT, messages, messageCount: MESSAGES };
  writeMessages(
    directory,
    result,
    new TimedLogs(),
    { ...options, seed: 1 },
    {},
  );
  for (const flags of OPTIONS) {
    const script = `import { main } from "${SHOW}";
      let peak = 0;
      const timer = setInterval(() => peak = Math.max(peak, Deno.memoryUsage().rss), 50);
      await main(${JSON.stringify([directory, ...flags])});
      clearInterval(timer);
      const { user, system } = process.cpuUsage();
      console.error(user + system, peak);`;
    const startMs = performance.now();
    const { stderr } = spawnSync(Deno.execPath(), [
      "eval",
      `--config=${CONFIG}`,
      script,
    ], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    const seconds = (performance.now() - startMs) / 1000;
    const [us, bytes] = String(stderr).trim().split("\n").at(-1)!.split(" ")
      .map(Number);
    console.log(
      `${["gyre show", ...flags].join(" ").padEnd(22)} ${
        seconds.toFixed(1)
      } s, ` +
        `${(us! / 1e6).toFixed(1)} s of CPU time, ${
          Math.round(bytes! / 1e6)
        } MB at most`,
    );
  }
} finally {
  Deno.removeSync(directory, { recursive: true });
}
