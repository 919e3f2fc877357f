/**
 * Makes a real process send millions of RPCs, some of which are lost, answered late
 * or answered twice, and checks its memory and its counters.
 */
import { Random } from "../../../lib/util/random.ts";
import { command } from "../../support/node_process.ts";
import { root } from "../../support/root.ts";
import { numberIn } from "../../../lib/util/usage.ts";
import { readTask } from "../../../scripts/options.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

/** Number of RPCs per burst. */
const BURST = 200_000;
/** Number of RPCs before the first measurement of memory. */
const WARM_UP = 1_000_000;
/** Maximum difference after the last RPC, in per cent. */
const GROWTH = 10;
/** Of 1,000 RPCs, how many are lost, answered late and answered twice. */
const LOST = 10;
const LATE = 10;
const TWICE = 1;
/** Longer than the default, so that a slow machine can answer a whole burst in time. */
const RPC_TIMEOUT_MS = 4000;
/** How long the memory of the idle process is measured, in ms. V8 collects garbage about 8 s after the work ends. */
const WATCH_MS = 20_000;

const { values } = readTask({
  name: "deno task verify soak",
  does:
    `makes a node send RPCs in bursts of ${BURST}, and checks its memory and counters`,
  about:
    `The node is the binary that GYRE_BIN names, or deno run. Its memory is the lowest resident set size (VmRSS in /proc on Linux, from ps elsewhere) during ${
      WATCH_MS / 1000
    } idle seconds, in which V8 collects the garbage.`,
  flags: {
    rpcs: {
      value: "N",
      help: `number of RPCs, from ${WARM_UP}`,
      default: 10_000_000,
      parse: numberIn({ min: WARM_UP }),
    },
    minutes: {
      value: "N",
      help: "start no burst after N minutes (default: no limit)",
      parse: numberIn({ min: 0, whole: false }),
    },
    seed: {
      value: "N",
      help: "chooses the RPCs that are lost, or answered late or twice",
      default: 1,
      parse: numberIn({ min: 0 }),
    },
  },
});
const { rpcs: wanted, minutes = Infinity } = values;
const random = new Random(values.seed, "soak");

const [program, ...args] = command(
  "--log-level",
  "warn",
  "--rpc-timeout",
  String(RPC_TIMEOUT_MS),
);
const child = new Deno.Command(program, {
  args,
  cwd: root,
  stdin: "piped",
  stdout: "piped",
  stderr: "inherit",
}).spawn();

const encoder = new TextEncoder();
const stdin = child.stdin.getWriter();
const send = (text: string) => stdin.write(encoder.encode(text));
const message = (src: string, body: Json) =>
  JSON.stringify({ src, dest: "n1", body }) + "\n";

/** Numbers of RPCs and replies so far. */
const done = { rpcs: 0, lost: 0, late: 0, replies: 0 };
/** Replies that are sent after their RPCs have been reaped. */
let tooLate: string[] = [];
/** Receives the node's reply to the test's own requests. */
let answered: (body: Json) => void = () => {};

function reply(line: string): string {
  const id = line.slice(line.lastIndexOf('"msg_id":') + 9, -2);
  const text =
    `{"src":"n2","dest":"n1","body":{"type":"x_ok","in_reply_to":${id}}}\n`;
  done.rpcs++;
  const fate = random.int(1000);
  if (fate < LOST) {
    done.lost++;
    return "";
  }
  if (fate < LOST + LATE) {
    done.late++;
    tooLate.push(text);
    return "";
  }
  const times = fate < LOST + LATE + TWICE ? 2 : 1;
  done.replies += times;
  return text.repeat(times);
}

async function listen(): Promise<void> {
  let rest = "";
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + text).split("\n");
    rest = lines.pop()!;
    let replies = "";
    for (const line of lines) {
      if (line.includes('"dest":"n2"')) replies += reply(line);
      else if (line.includes('"dest":"soak"')) answered(JSON.parse(line).body);
      else if (!line.includes("_ok")) fail(`the node answered ${line}`);
    }
    if (replies !== "") send(replies);
  }
}

function fail(text: string): never {
  console.error(`soak: ${text}`);
  child.kill("SIGKILL");
  Deno.exit(1);
}

async function ask(type: string): Promise<Json> {
  const { promise, resolve } = Promise.withResolvers<Json>();
  answered = resolve;
  await send(message("soak", { type, msg_id: 1 }));
  return await promise;
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Returns the memory of the process in bytes: VmRSS on Linux, the value of `ps` elsewhere. */
function memory(): number {
  if (Deno.build.os === "linux") {
    const status = Deno.readTextFileSync(`/proc/${child.pid}/status`);
    return Number(status.match(/^VmRSS:\s+(\d+)/m)![1]) * 1024;
  }
  const { stdout } = new Deno.Command("ps", {
    args: ["-o", "rss=", "-p", String(child.pid)],
  }).outputSync();
  return Number(new TextDecoder().decode(stdout)) * 1024;
}

/** Returns the lowest memory of the idle process. */
async function idleMemory(): Promise<number> {
  let least = Infinity;
  for (const until = performance.now() + WATCH_MS; performance.now() < until;) {
    least = Math.min(least, memory());
    await sleep(100);
  }
  return least;
}

/** Makes the node send a burst of RPCs. Resolves when all are settled and all late replies were sent. */
async function burst(count: number): Promise<void> {
  const request = message("c1", {
    type: "send_fire_forget",
    msg_id: 1,
    target: "n2",
    payload: { type: "x" },
  });
  await send(request.repeat(count));
  while ((await ask("pending_count")).count > 0) await sleep(100);
  const text = tooLate.join("");
  done.replies += tooLate.length;
  tooLate = [];
  await send(text);
}

const mb = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;

const listening = listen();
await send(message("soak", {
  type: "init",
  msg_id: 0,
  node_id: "n1",
  node_ids: ["n1", "n2"],
}));
const startedAt = performance.now();
let warm = 0;
let stats: Json;
while (done.rpcs < wanted) {
  await burst(Math.min(BURST, wanted - done.rpcs));
  stats = await ask("stats");
  const { registered, replied, reaped, cancelled, pending } = stats;
  const { late, duplicate, stray, unknown } = stats;
  for (
    const [what, actual, expected] of [
      ["pending", pending, 0],
      ["registered", registered, done.rpcs],
      ["replied + reaped + cancelled", replied + reaped + cancelled, done.rpcs],
      [
        "replied + late + duplicate + stray + unknown",
        replied + late + duplicate + stray + unknown,
        done.replies,
      ],
      ["stray", stray, 0],
      ["invalid_lines", stats.invalid_lines, 0],
    ] as const
  ) if (actual !== expected) fail(`${what}: ${actual}, not ${expected}`);
  if (warm === 0 && done.rpcs >= WARM_UP) warm = await idleMemory();
  const passedMs = performance.now() - startedAt;
  console.log(
    `${done.rpcs} RPCs in ${(passedMs / 1000).toFixed(0)} s, ${mb(memory())}`,
  );
  if (passedMs > minutes * 60_000 && warm > 0) break;
}
const last = await idleMemory();
await stdin.close();
await listening;
const { code } = await child.status;
console.log(
  `registered ${stats.registered} = replied ${stats.replied} + reaped ${stats.reaped} + cancelled ${stats.cancelled}
lost ${done.lost}, answered late ${done.late}; answered in time, but reaped: ${
  stats.reaped - done.lost - done.late
}
late ${stats.late}, duplicate ${stats.duplicate}, unknown ${stats.unknown}: too long ago to be remembered
memory ${mb(warm)} after ${WARM_UP} RPCs, ${mb(last)} after the last: ${
  (100 * (last / warm - 1)).toFixed(1)
} %`,
);
if (code !== 0) fail(`exit code ${code}`);
if (last > warm * (1 + GROWTH / 100)) {
  console.error(`soak: the memory grew by more than ${GROWTH} %`);
  Deno.exit(1);
}
