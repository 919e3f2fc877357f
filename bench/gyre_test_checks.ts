/**
 * Measures how long `gyre test` takes to judge long tests, and how much memory it
 * needs. Its clients talk to a correct cluster in this process, in virtual time.
 *
 * Usage: deno run -A bench/gyre_test_checks.ts [WORKLOAD …] [--operations N]
 *   [--lost PART], such as 0.01 for one reply in a hundred during the load
 *   [--split], for nodes that share nothing: the result is invalid
 */
import process from "node:process";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { Message } from "../lib/core/rpc/message.ts";
import type { Finding } from "../lib/testing/checkers/history.ts";
import { maelstromServices } from "../lib/testing/maelstrom/services.ts";
import {
  createWorkload,
  isGyreOnlyWorkload,
  WORKLOAD_NAMES,
} from "../lib/testing/maelstrom/workloads.ts";
import { diagnose, type Diagnosed } from "../lib/tools/diagnosis/diagnose.ts";
import { reportPage } from "../lib/tools/report/pages/report_page.ts";
import { TimedLogs } from "../lib/tools/report/store/timed_logs.ts";
import {
  checkHistory,
  combineOutcomes,
  findHints,
} from "../lib/tools/runner/conclusion.ts";
import { Load } from "../lib/tools/runner/load.ts";
import { MessageLog } from "../lib/tools/runner/message_log.ts";
import { TestNetwork } from "../lib/tools/runner/network.ts";
import type { TestResult } from "../lib/tools/runner/result.ts";
import { Random } from "../lib/util/random.ts";
import { readArguments } from "../tests/support/test_command.ts";
import { endedRun, verdictLines } from "../tests/support/verdict_lines.ts";
import { ManualScheduler } from "../tests/support/runner/manual_scheduler.ts";

const SEED = 1;
/** The largest time that a node takes to reply, in µs. */
const REPLY_US = 5000;
/** The largest number of messages that a poll returns for each key. */
const MAX_POLLED = 100;

/** A request's or reply's fields. */
type Fields = Record<string, unknown>;
type TxnOperation = [f: string, key: number, value: unknown];

/** A correct cluster: all nodes share one state. */
class Cluster {
  /** The largest number of elements that a read returns. All reads of a long test together would need many gigabytes. */
  maxRead = 3000;
  readonly #elements: unknown[] = [];
  #sum = 0;
  #ids = 0;
  readonly #registers = maelstromServices(new Random(SEED, "registers"))[
    "lin-kv"
  ]!;
  readonly #logs: Map<string, unknown[]> = new Map();
  readonly #committed: Map<string, number> = new Map();
  readonly #values: Map<number, unknown> = new Map();

  /** The reply to a request. */
  handle(request: Message, workload: string): Fields {
    const { type: _, msg_id: __, ...fields } = request.body;
    switch (request.body.type) {
      case "echo":
        return fields;
      case "generate":
        return { id: this.#ids++ };
      case "broadcast":
      case "add":
        if ("delta" in fields) this.#sum += fields["delta"] as number;
        else this.#elements.push(fields["message"] ?? fields["element"]);
        return {};
      case "read":
        if (workload === "lin-kv") break;
        return workload.endsWith("counter")
          ? { value: this.#sum }
          : this.#read(workload === "broadcast" ? "messages" : "value");
      case "send": {
        const log = this.#log(fields["key"] as string);
        return { offset: log.push(fields["msg"]) - 1 };
      }
      case "poll":
        return {
          msgs: this.#poll(fields["offsets"] as Record<string, number>),
        };
      case "commit_offsets":
        for (const [key, offset] of Object.entries(fields["offsets"]!)) {
          const known = this.#committed.get(key) ?? 0;
          this.#committed.set(key, Math.max(known, offset));
        }
        return {};
      case "list_committed_offsets": {
        const keys = fields["keys"] as string[];
        const known = keys.filter((key) => this.#committed.has(key));
        const offsets = known.map((key) => [key, this.#committed.get(key)]);
        return { offsets: Object.fromEntries(offsets) };
      }
      case "txn":
        return { txn: (fields["txn"] as TxnOperation[]).map(this.#operate) };
    }
    return this.#registers.handle(request)!;
  }

  #read(field: string): Fields {
    return { [field]: this.#elements.slice(0, this.maxRead) };
  }

  #log(key: string): unknown[] {
    const log = this.#logs.get(key) ?? [];
    this.#logs.set(key, log);
    return log;
  }

  #poll(offsets: Record<string, number>): Fields {
    return Object.fromEntries(
      Object.entries(offsets).map(([key, from]) => [
        key,
        this.#log(key).slice(from, from + MAX_POLLED)
          .map((message, i) => [from + i, message]),
      ]),
    );
  }

  readonly #operate = ([f, key, value]: TxnOperation): TxnOperation => {
    const known = this.#values.get(key) ?? null;
    if (f === "r") return [f, key, known];
    const next = f === "w" ? value : [...known as unknown[] ?? [], value];
    this.#values.set(key, next);
    return [f, key, value];
  };
}

/** The CPU time of this process: other programs hardly change it. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/**
 * Tests the cluster.
 *
 * @param lost The part of the replies that get lost during the load. Final requests
 * always get their replies, because a node that ignores one counts as stuck.
 * @param isSplit Whether each node has a state of its own.
 */
async function run(
  workloadName: string,
  operations: number,
  lost: number,
  isSplit: boolean,
): Promise<void> {
  const { options: parsed } = readArguments([
    ...["-w", workloadName, "--bin", Deno.execPath(), "--node-count", "5"],
    ...["--concurrency", "60", "--rate", "1e9"],
  ]) as Exclude<ReturnType<typeof readArguments>, "help">;
  const options = { ...parsed, seed: SEED };
  const time = new ManualScheduler();
  const messages = new MessageLog();
  const workload = createWorkload(workloadName, options);
  const shared = new Cluster();
  const clusters = options.nodeIds.map(() => isSplit ? new Cluster() : shared);
  const network = new TestNetwork(options.nodeIds, {
    time,
    random: new Random(SEED, "latency"),
    latency: options.latency,
    services: {},
    onSend: (message) => messages.add(message),
    onArrive: () => {},
    onRejection: ({ text }) => {
      throw new Error(text);
    },
  });
  for (let i = 0; i < 2 * options.nodeIds.length; i++) {
    network.connect(() => {}); // those of the set-up
  }
  const random = new Random(SEED, "replies");
  let isLosing = true;
  for (const [i, id] of options.nodeIds.entries()) {
    network.nodes.set(id, (line) => {
      const request: Message = JSON.parse(line);
      const { type, msg_id: in_reply_to } = request.body;
      time.schedule(time.nowUs() + random.int(REPLY_US), () => {
        const fields = clusters[i]!.handle(request, workloadName);
        const body = { type: `${type}_ok`, ...fields, in_reply_to };
        if (isLosing && random.chance(lost)) return;
        const reply = { src: id, dest: request.src, body };
        time.schedule(
          time.nowUs() + random.int(REPLY_US),
          () => network.fromNode(id, JSON.stringify(reply)),
        );
      });
    });
  }
  const load = new Load(options, {
    time,
    random: new Random(SEED, "requests"),
    network,
    workload,
    isReady: () => true,
    incarnation: () => 1,
    violated: (_, text) => {
      throw new Error(text);
    },
    failed: (error) => {
      throw error;
    },
  });
  load.start();
  await time.runUntil(() => load.history.length >= operations);
  const stopped = load.stop();
  await time.runUntil(() => load.busy === 0);
  await stopped;
  const loadMs = time.nowUs() / 1000;
  for (const cluster of clusters) cluster.maxRead = Infinity;
  isLosing = false;
  // Clients pause between final polls, so idle clients don't mean the end.
  let hasFinished = false;
  load.finish().then(() => hasFinished = true);
  while (!hasFinished) {
    await time.runUntil(() => hasFinished);
    await delay(0); // lets the clients schedule their next requests
  }
  const { history } = load;
  const steps: Record<string, () => void> = {};
  let findings: Finding[] = [];
  let hints: Finding[] = [];
  let verdict: string[] = [];
  const result = (): TestResult => ({
    outcome: combineOutcomes(findings),
    failure: undefined,
    findings,
    hints,
    rejections: [],
    causedFaults: [],
    warnings: {},
    pipeEvents: [],
    history,
    messages: messages.kept,
    messageCount: messages.count,
    messagesBetweenNodes: messages.betweenNodes,
    elapsedMs: 0,
    loadMs,
  });
  steps["checks"] = () => findings = checkHistory(workload, history);
  steps["hints"] = () => hints = findHints(workload, history);
  let summary: Diagnosed;
  steps["verdict"] = () => {
    summary = diagnose(endedRun(result(), options, { durationMs: loadMs }));
    verdict = verdictLines(summary);
  };
  steps["report"] = () =>
    reportPage(summary, {
      result: result(),
      options,
      invocation: { gyre: "gyre", program: undefined, startedMs: 0 },
      commands: {},
      logs: new TimedLogs(),
      logEnds: {},
    });
  const rss = () => Math.round(process.resourceUsage().maxRSS / 1024);
  const before = rss();
  const times: string[] = [];
  for (const [name, run] of Object.entries(steps)) {
    const start = cpuSeconds();
    await run();
    times.push(`${name} ${(cpuSeconds() - start).toFixed(2)} s`);
  }
  console.log(
    `${workloadName}, ${history.length} operations: ${
      times.join(", ")
    }; ${rss()} MB at most, ${before} MB before the checks`,
  );
  console.log(`  ${verdict.slice(0, 4).join("\n  ")}`);
}

const { values, positionals } = parseArgs({
  args: Deno.args,
  options: {
    operations: { type: "string", default: "20000" },
    lost: { type: "string", default: "0" },
    split: { type: "boolean", default: false },
  },
  allowPositionals: true,
});
const [only, ...others] = positionals;
if (only !== undefined && others.length === 0) {
  await run(only, Number(values.operations), Number(values.lost), values.split);
} else {
  // The cluster above implements only Maelstrom's workloads.
  const all = WORKLOAD_NAMES.filter((name) => !isGyreOnlyWorkload(name));
  for (const name of only === undefined ? all : positionals) {
    const args = ["run", "-A", import.meta.filename!, name];
    await new Deno.Command(Deno.execPath(), {
      args: [
        ...args,
        `--operations=${values.operations}`,
        `--lost=${values.lost}`,
        ...values.split ? ["--split"] : [],
      ],
    }).spawn().status;
  }
}
