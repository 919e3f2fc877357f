/** The method for programs without a probe: its rules, and whole runs on the fake machine. */
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { assertEquals } from "@std/assert";
import {
  NO_WORDS,
  readTestCommand,
} from "../../../../lib/commands/test_options/options.ts";
import { createWorkload } from "../../../../lib/testing/maelstrom/workloads.ts";
import { HandleWatch } from "../../../../lib/tools/leaks/by_size/handle_watch.ts";
import {
  findDriver,
  judgePlateau,
} from "../../../../lib/tools/leaks/by_size/rules.ts";
import { SizeRun } from "../../../../lib/tools/leaks/by_size/size_run.ts";
import {
  isTooLarge,
  type LeakOptions,
  type Sample,
} from "../../../../lib/tools/leaks/sample.ts";
import type { NoVerdict } from "../../../../lib/tools/leaks/verdict.ts";
import { test } from "../../../support/permissions.ts";
import {
  fakeMachine,
  Heap,
  type Host,
  type Program,
} from "../../../support/leaks/fake_machine.ts";
import { sample } from "../../../support/leaks/made_up.ts";

const MB = 1e6;

/** Answers all requests, and calls `onRequest` for each. */
function node(start: (host: Host) => (() => void) | void): Program {
  return (host) => {
    host.usage.bytes = 2 * MB;
    const onRequest = start(host);
    return (body, src) => {
      onRequest?.();
      host.send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id });
    };
  };
}

/** Sends an RPC each second, and calls `onRpc` for each. */
const retrying = (onRpc: (host: Host) => void) =>
  node((host) =>
    void host.every(1000, () => {
      host.send(host.peers[0]!, { type: "ping", msg_id: 1 });
      onRpc(host);
    })
  );

async function runBySize(program: Program) {
  const bin = fileURLToPath(import.meta.url);
  const { options: test } = readTestCommand(
    { workload: "broadcast", "virtual-time": true },
    NO_WORDS,
    { bin, args: [] },
  );
  const options = {
    ...test,
    seed: 1,
    load: createWorkload("broadcast", { ...test, seed: 1 }),
    openMachine: () =>
      Promise.resolve(fakeMachine(program, () => new Heap(), () => {})),
    onSample() {},
  } as unknown as LeakOptions;
  const { verdict, samples } = await new SizeRun(
    options,
    Promise.withResolvers<NoVerdict>(),
  )
    .run();
  const { ms, requests, replies, unanswered, rpcs } = samples.at(-1) ??
    sample();
  const facts = Object.values(verdict).map((value) =>
    typeof value === "number" ? Math.round(value) : value
  );
  return `${
    facts.join(" ")
  }; after ${ms} ms, ${requests} requests, ${replies} replies, ${unanswered} messages, ${rpcs} RPCs`;
}

test("by size: a leak is put down to lost RPCs, to requests or to time", async () => {
  assertEquals(
    await runBySize(retrying(({ usage }) => usage.bytes += 100_000)),
    "leak bytes message 100000 359995263 false; after 240874 ms, 31 requests, 31 replies, 240 messages, 240 RPCs",
  );
  assertEquals(
    await runBySize(node((host) => {
      host.every(1000, () => host.send(host.peers[0]!, { type: "gossip" }));
      return () => host.usage.bytes += MB;
    })),
    "leak bytes request 1000000 365943188 false; after 420913 ms, 49 requests, 49 replies, 420 messages, 0 RPCs",
  );
  assertEquals(
    await runBySize(node((host) =>
      void host.every(1000, () => {
        host.send(host.peers[0]!, { type: "gossip", msg_id: null });
        host.usage.bytes += 100_000;
      })
    )),
    "leak bytes hour 359995263 359995263 false; after 240874 ms, 31 requests, 31 replies, 240 messages, 0 RPCs",
  );
});

test("by size: threads leak if they outlast three pauses", async () => {
  assertEquals(
    await runBySize(retrying(({ usage }) => usage.threads += 100)),
    "leak threads hour 411933 411933 false; after 18335 ms, 1249 requests, 1249 replies, 21 messages, 21 RPCs",
  );
});

test("by size: files whose timeout counts ticks don't leak, although they outlast the pauses", async () => {
  const program = node(({ usage, every }) => {
    const openedInTick = [0];
    // Only ticks change the number of files, so the samples soon look flat.
    every(1000, () => {
      usage.files += openedInTick[0]!;
      openedInTick.unshift(0);
      usage.files -= openedInTick.splice(16)[0] ?? 0;
    });
    return () => void (openedInTick[0]! += 2);
  });
  match(await runBySize(program), /^no-leak /);
});

test("by size: a node that grows too fast, or prints a wrong line, gets no verdict", async () => {
  match(
    await runBySize(retrying(({ usage }) => usage.bytes += 500 * MB)),
    /^unknown too-large; after 2\d{3} ms/,
  );
  match(
    await runBySize(
      node((host) => void host.after(1, () => host.send("n2", 7 as never))),
    ),
    /^unknown failed /,
  );
});

/** Returns a flat run of 400 s, in which the counters grow evenly to their final values. */
function flatRun(final: Partial<Sample>, endMs = 400_000): Sample[] {
  return Array.from({ length: 401 }, (_, i) => {
    const counts = Object.entries(final).map((
      [name, value],
    ) => [name, value * i / 400]);
    return sample({
      ms: endMs * i / 400,
      bytes: 5 * MB,
      ...Object.fromEntries(counts),
    });
  });
}

Deno.test("by size: a pass needs enough RPCs, or a node that needs no peers", () => {
  const judged = (...run: Parameters<typeof flatRun>) =>
    Object.values(judgePlateau(flatRun(...run)) ?? {}).join(" ");
  assertEquals(
    [
      judged({ rpcs: 1e5, unanswered: 1e5, requests: 1e6 }),
      judged({ requests: 1e5, replies: 5e4, serviceCalls: 1e5 }),
      judged({ rpcs: 9e4, unanswered: 9e4 }),
      judged({ rpcs: 1e5, unanswered: 1e5 }, 239_000),
    ],
    ["no-leak 48750 5000000 62", "no-leak 97500 5000000 31", "", ""],
  );
  assertEquals(
    [
      judged({ rpcs: 9e4, unanswered: 9e4, requests: 1e6, replies: 1e6 }),
      judged({ requests: 1e5, replies: 4e4 }),
      judged({ unanswered: 1, requests: 10 }, 8e6),
      judged({ unanswered: 1, requests: 10 }, 7e6),
    ],
    ["unknown too-few", "unknown too-few", "unknown too-few", ""],
  );
});

Deno.test("by size: growth that needs requests is put down to RPCs only if those are steady, and need requests too", () => {
  const driver = (
    rpcs: number[],
    quiet: { growth: number; rpcs: number },
    requests = 100,
  ) => {
    const [a, b, c] = rpcs.map((rpcs, i) =>
      sample({ ms: 2 ** i, rpcs, requests: requests * i })
    );
    return findDriver([a!, b!, c!], { level: 0, ...quiet });
  };
  const none = { growth: 0.5, rpcs: 0.4 };
  assertEquals(
    [
      driver([10, 20, 47], none),
      driver([10, 20, 49], none),
      driver([10, 20, 40], { ...none, rpcs: 0.5 }),
      driver([10, 20, 40], none, 150),
      driver([10, 20, 40], { ...none, growth: 0.6 }, 150),
    ],
    ["message", "request", "request", "request", "hour"],
  );
});

Deno.test("by size: handles that a pause frees start the count again, with a later pause", () => {
  const at = (files: number) => sample({ files });
  const watch = new HandleWatch("files", at(10));
  assertEquals([609, 610].map((files) => watch.needsPause(at(files))), [
    false,
    true,
  ]);
  assertEquals(
    [watch.addPause(at(610), at(610)), watch.addPause(at(1300), at(1209))],
    [undefined, undefined],
  );
  assertEquals([2599, 2600].map((files) => watch.needsPause(at(files))), [
    false,
    true,
  ]);
  assertEquals(
    [2600, 3200, 3800].map((files) => watch.addPause(at(files), at(files))),
    [undefined, undefined, [at(2600), at(3200), at(3800)]],
  );
});

Deno.test("each resource has a limit that protects the machine", () => {
  const limits = { bytes: 800e6, threads: 4000, files: 4000 };
  const above = Object.entries(limits).map(([name, limit]) =>
    isTooLarge({ ...limits, [name]: limit + 1 })
  );
  assertEquals([isTooLarge(limits), ...above], [false, true, true, true]);
});
