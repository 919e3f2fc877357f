/** The timeline of a whole run of `gyre sim --verbose`, and the notes below it. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import {
  assertMatch,
  sim as briefSim,
} from "../../../support/search/fake_sim.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { test } from "../../../support/permissions.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import { testOn } from "../../../support/report/test_on.ts";
import { wholeRunLines } from "../../../../lib/tools/diagnosis/story/whole_run.ts";
import { TimedLogs } from "../../../../lib/tools/report/store/timed_logs.ts";

const sim = (line: string, program: FakeProgram) =>
  briefSim(`${line} --verbose`, program);

const timelineIn = (result: TestResult, steps: number) =>
  wholeRunLines(examined(result), new TimedLogs(), steps).join("\n");

/** A counter in lin-kv that reads and then writes: a key of all nodes, or one for each. */
const racy =
  (isShared: boolean): FakeProgram => (node) => async ({ type, delta }) => {
    const read = async (key: string) =>
      (await node.call("lin-kv", { type: "read", key })).value ?? 0;
    const key = isShared ? "sum" : node.id;
    if (type === "add") {
      await node.call("lin-kv", {
        type: "write",
        key,
        value: await read(key) + delta,
      });
      return {};
    }
    let value = await read(key);
    for (const peer of isShared ? [] : node.peers) value += await read(peer);
    return { value };
  };

test("timeline: polling is folded, so the failed cas shows, and no storm is blamed", async () => {
  const { text } = await sim("4 --bin BIN", (node) => {
    let known = 0;
    const store = (body: object) =>
      node.call("lin-kv", { key: "sum", ...body });
    (async () => {
      for (;;) {
        await node.sleep(50);
        if (node.id) known = (await store({ type: "read" })).value ?? known;
      }
    })();
    return ({ type, delta }) => {
      if (type === "read") return { value: known };
      store({
        type: "cas",
        from: known,
        to: known += delta,
        create_if_not_exists: true,
      });
      return {};
    };
  });
  assertMatch(text, /sent cas .* to lin-kv, reply: error \{"code":22/);
  assertMatch(text, /sent read .* \(\d{3} more like this, until [\d.]+ s\)\n/);
  assertMatch(text, /\n {2}Left out: \d+ similar lines\. The report has/);
  assert(!text.includes("messages per request"), text);
});

test("timeline: it has the nodes' own log lines as text, but not those that repeat a message", async () => {
  const { text, files: [page, , , log] } = await sim(
    "1 --bin BIN",
    (node) => (body) => {
      const line = JSON.stringify({ src: "c1", body });
      node.options.onLog!(`2026/01/01 00:00:01 Received ${line}`);
      node.options.onLog!(`2026/01/01 00:00:01 \x1b[2J<b>no cache for ${line}`);
      node.options.onLog!(`{"level":"warn","type":"echo","msg_id":1}`);
      return { echo: "wrong" };
    },
  );
  assertMatch(
    text,
    /operation 0: .*\n +0\.001 s {2}n0 logged: <b>no cache for \{/,
  );
  assertStringIncludes(text, "Left out: 1 log line with only a message.");
  assertStringIncludes(text, 'n0 logged: {"level":"warn"');
  assert(!text.includes("Received"), text);
  assertStringIncludes(page!, "n0 logged: &lt;b>no cache");
  assertStringIncludes(log!, "Received");
});

test("timeline: a long run keeps its evidence, and says how much is left out", async () => {
  const line = "4 --bin BIN --ops 400 --shrink-seconds 0";
  const { text, files: [page], failed } = await sim(line, (node) => {
    const handle = racy(true)(node);
    return (body, src) => {
      node.options.onLog!(
        `step ${"abcdefghij".repeat(9).slice(body.msg_id * 7 % 83)}`,
      );
      return handle(body, src);
    };
  });
  const steps = (text: string) =>
    text.split("The whole run:")[1]!.match(/^ *[\d.]+ s {2}/gm)!.length;
  assert(30 < steps(text) && steps(text) <= 300);
  assertEquals(steps(page!), steps(text));
  assertMatch(text, /Left out: \d+ similar lines/);
  assertMatch(
    timelineIn(failed[0]!, 9),
    /\d+ similar lines and \d+ other lines/,
  );
  const [, stored] = /overwrote that with (\d+)/.exec(text)!;
  assertStringIncludes(text, `sent write {"key":"sum","value":${stored}}`);
  assertMatch(text, /final operation \d+: c\d+ sent read to n0/);
});

test("timeline: a folded line counts other nodes apart, and a node that stalls shows", async () => {
  const line =
    "4 --bin BIN --nodes 12 --ops 60 --recovery-time 5 --time-limit 1 --shrink-seconds 0";
  const { failed } = await sim(line, (node) => {
    (async () => {
      for (let polls = 0;; polls++) {
        await node.sleep(polls === 20 && node.id === "n1" ? 3000 : 100);
        const type = node.id === "n1" && polls < 20 ? "cas" : "read";
        if (!node.id) continue;
        node.call("lin-kv", { type, key: 0, from: 0, to: 1 });
        if (polls >= 15) node.call("seq-kv", { type: "read", key: 0 });
      }
    })();
    return ({ type }) => type === "read" ? { value: 0 } : {};
  });
  const text = timelineIn(failed[0]!, 30);
  const [, own, others] =
    /sent read .* to lin-kv.* \((\d+) more like this, until .*; (\d+) by other nodes, until/
      .exec(text)!;
  assert(Number(others) > 9 * Number(own), text);
  assertMatch(text, /sent read to n\d+, .*\d+ at other nodes/);
  const silences = [...text.matchAll(/(n\d+) sent nothing, while other/g)];
  assertEquals(silences.map(([, node]) => node), ["n1"]);
});

Deno.test("timeline: a request in real time, which leaves a little late, is shown as its operation", () => {
  const [src, dest, body] = ["c1", "n0", { type: "echo", msg_id: 1 }];
  const line = JSON.stringify({ src, dest, body });
  const { result } = testOn(["1"], [{ f: "echo", value: 1, result: 2 }], {
    messages: [{ sentUs: 40, src, dest, line }],
    messageCount: 1,
  });
  assertStringIncludes(
    wholeRunLines(examined(result), new TimedLogs(), 9)[0]!,
    "operation 0: c1 sent",
  );
});

test("timeline: a storm shows the error replies that feed it", async () => {
  const { code, text } = await sim(
    "6c --bin BIN --seeds 6",
    (node) => ({ type, txn }) => {
      if (type === "copy") return { type: "error", code: 12, text: "no list" };
      for (let i = 0; i < 9; i++) {
        (async () => {
          while ((await node.call(node.peers[0]!, { type: "copy" })).code);
        })();
      }
      return { txn };
    },
  );
  assertEquals(code, 3);
  assertMatch(
    text,
    /sent copy to n\d, reply: error \{"code":12,"text":"no list"\} \(\d+ more/,
  );
  assertMatch(text, /\nCause: .*, and got error 12 \(no list\)\.\n\n/);
});

test("timeline: a storm of replies to replies is shown as such, without advice on retries", async () => {
  const { text } = await sim("3b --bin BIN --nodes 2", (node) => {
    node.print = ({ body, ...rest }) => {
      const { in_reply_to = 0 } = body; // as in Maelstrom's Go library
      const reply = body.type === "echo" ? { ...body, in_reply_to } : body;
      node.options.onLine(JSON.stringify({ ...rest, body: reply }));
    };
    return ({ type }) => {
      if (type === "gossip" || type === "echo") return { type: "echo" };
      node.send(node.peers[0]!, { type: "gossip" });
      return { messages: [] };
    };
  });
  assertMatch(text, /n\d sent echo to n\d \(\d+ more/);
  assertMatch(text, /\nCause: .* at least \d{3,} times\.\n\n/);
});

test("timeline: a node that is ignored is marked, and not called stuck", async () => {
  const { text } = await sim("3a --bin BIN", (node) => () => {
    node.options.onLine("hello");
    return { messages: [] };
  });
  assertStringIncludes(text, "n0 printed hello, and is ignored from now on");
  assert(!text.includes("stuck"), text);
});

test("shrinking doesn't turn a failure into that of a second bug", async () => {
  const { text } = await sim("4 --bin BIN", () => {
    let sum = 0;
    return ({ type, delta = 0 }) => {
      sum += delta;
      return type === "read" && sum > 0 ? { value: sum } : {};
    };
  });
  assertMatch(text, /^Seed 1 fails: .*missing field 'value'/);
});

test("a failure that needs more clients than the challenge has says so, and no other does", async () => {
  using _clock = stopClock();
  const [own, shared] = [
    await sim("4 --bin BIN", racy(false)),
    await sim("4 --bin BIN", racy(true)),
  ];
  assertMatch(
    own.text,
    /\nThis run has 2 clients on one node\. Challenge 4 has 1 client per node, and \d+ seeds passed that way\.\n/,
  );
  assertStringIncludes(shared.text, "run: 1 node, 2 requests");
  assert(!shared.text.includes("This run has"), shared.text);
  const { text } = await sim("4 --bin BIN --concurrency 2n", racy(false));
  assertMatch(
    text,
    /\nThis run differs from the official challenge in --concurrency\.\nDetails/,
  );
});

test("a failure that needs an added fault says so before its cause", async () => {
  using _clock = stopClock();
  const { text } = await sim("3a --bin BIN --faults crash", () => {
    const messages: unknown[] = [];
    return ({ type, message }) =>
      type === "read" ? { messages } : (messages.push(message), {});
  });
  assertMatch(
    text,
    /^Seed .*\nThis run has the fault crash\. Challenge 3a has no crash, and \d+ seeds passed that way\.\nTo search without added faults: sim 3a --bin BIN --verbose\n/,
  );
});
