/** The whole experiment of `gyre leaks` on the fake machine: its verdicts, and their sentences. */
import { assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { compiler } from "../../../lib/tools/languages/rust/build.ts";
import { test } from "../../support/permissions.ts";
import { experiment, type Setting } from "../../support/leaks/experiment.ts";
import type { Program } from "../../support/leaks/fake_machine.ts";
import {
  PLAIN,
  programOf,
  type Traits,
} from "../../support/leaks/fake_nodes.ts";

async function textOf(traits: Partial<Traits>, setting: Setting = {}) {
  const program = programOf({ ...PLAIN, ...traits });
  return (await experiment(program, { tableLimit: 300, ...setting })).text;
}

/** Adds behaviour to a correct node. A handler that returns `true` has taken the message. */
function changed(
  change: (
    ...args: Parameters<Program>
  ) => (...args: Parameters<ReturnType<Program>>) => unknown,
  traits: Partial<Traits> = {},
): Program {
  return (host) => {
    const first = change(host);
    const second = programOf({ ...PLAIN, ...traits })(host);
    return (body, src) => first(body, src) === true || second(body, src);
  };
}

test("leaks: a leak behind a deadline of 100 s is found, and confirmed with all nodes", async () =>
  match(
    await textOf(
      { leak: "after-deadline", deadlineMs: 100_000, spreads: "batches" },
      { nodes: 5 },
    ),
    /^Leak: each RPC that gets no reply leaves (9\d|100) bytes behind.*\n {2}node.go:9 .* objects after .* lost RPCs\nThe same run without loss kept nothing there\.\nThe run had 3 nodes, and a run with all 5 confirmed it\./,
  ));

test("leaks: a pass names its nodes, hundreds of lost messages, and what it didn't check", async () =>
  match(
    await textOf({ spreads: "batches" }, { nodes: 5 }),
    /^No leak: [3-9]\d\d lost messages caused no lasting growth .* in 3 nodes.*\nReplies that came late or twice .*\nWith and without loss, the nodes kept .*\n {2}node.go:1 .*\n.*\nNot checked: a single peer that stays down; .*all 5 nodes \(--node-count 5 runs them\)\.$/,
  ));

test("leaks: heartbeats don't stand in for lost RPCs, and a pass says how many there were", async () =>
  match(
    await textOf({ spreads: "batches", intervalMs: 20_000, electionBytes: 40 }),
    /^No leak: .* bytes? each, or \d+ for each of their [12]\d\d RPCs\)/,
  ));

test("leaks: nodes that lose too few messages in their time get no verdict", async () => {
  const rare = changed(({ id, send }) => ({ message }) => {
    if (id === "n0" && message % 30 === 0) send("n1", { type: "pong" });
  }, { spreads: "never" });
  match(
    (await experiment(rare, { steps: 20_000 })).text,
    /^No verdict: time ran out[^]*lost only \d+ messages\. A pass needs 300\./,
  );
});

test("leaks: slow retries that leak only in an outage are found by a probe that samples", async () => {
  const site = { file: "node.js", line: 20 };
  const program = changed(({ id, every, send, heap }) => {
    const chain: (() => void)[] = [];
    if (id === "n0") {
      every(500, () => {
        chain.push(heap.allocate(site, 100));
        send("n1", { type: "ping" });
      });
    }
    return ({ type }) =>
      type === "pong" && chain.splice(0).forEach((free) => free());
  }, { spreads: "never" });
  const { text } = await experiment(program, {
    isSampled: true,
    tableLimit: 300,
  });
  match(text, /^Leak: in a long outage/);
});

test("leaks: a pass says so if the nodes send each other nothing", async () =>
  match(
    await textOf({ spreads: "never" }),
    /^No leak: [^]*\nNot checked: lost messages between nodes \(the nodes sent each other nothing\)/,
  ));

test("leaks: nodes that answer no request don't pass", async () =>
  match(
    (await experiment(() => () => {})).text,
    /^No verdict: .*\nA healthy cluster answered only 0 of/,
  ));

test("leaks: without a probe, a user who has named the source is told what the probe needs", async () => {
  const unprobed: Program = (host) => {
    host.heap.report = () => [];
    return programOf(PLAIN)(host);
  };
  const source = { compiler, typed: ".", folder: "/", file: undefined };
  const { text } = await experiment(unprobed, { source, isRealTime: true });
  match(
    text,
    /into programs in Rust \(unless they are linked statically, or have their own #\[global_allocator\]/,
  );
  doesNotMatch(text, /--bin/);
});

test("leaks: what is never data leaks although the run without loss keeps it, too", async () => {
  match(
    await textOf({ leak: "goroutine" }),
    /^Leak: each request with new data leaves 1 goroutine behind, with or without loss\.\n.* ([\d,]+) goroutines after .*\nThe same run without loss kept \1 goroutines there/,
  );
  match(
    await textOf({ leak: "never-answered" }),
    /^Leak: .*with or without loss[^]*\nCause: RPC of Maelstrom's Go library/,
  );
});

test("leaks: the sums have all nodes", async () => {
  for (const leaker of ["n0", "n1", "n2"]) {
    const site = { file: "node.go", line: 20 };
    const program = changed(({ id, heap }) => ({ type }) => {
      if (type === "read" && id === leaker) heap.allocate(site, 300);
    });
    match(
      (await experiment(program, { tableLimit: 300 })).text,
      /^Leak: in a healthy cluster .* by 100 bytes for each request/,
    );
  }
});

test("leaks: a log for each origin is no leak", async () =>
  match(await textOf({ logsOrigins: true }), /^No leak/));

test("leaks: values that a node never sends again don't hide its leak", async () => {
  const traits = {
    spreads: "once",
    valueBytes: 300,
    sharesLine: true,
  } as const;
  match(await textOf(traits), /^No leak/);
  match(
    await textOf({ ...traits, leak: "callback" }),
    /^Leak.*\n {2}node.go:1 /,
  );
});

test("leaks: growth beside missing data gets no verdict if Gyre can't give the data to all nodes", async () =>
  match(
    await textOf(
      { spreads: "once", valueBytes: 300, leak: "after-deadline" },
      { workload: "kafka" },
    ),
    /^No verdict: the growth can't be told from data\.\n.*\n {2}node.go:9 /,
  ));

test("leaks: a table of 10,000 entries passes, and without the time for that the verdict says so", async () => {
  const program = programOf({ ...PLAIN, limit: 10_000 });
  match((await experiment(program, { nodes: 1 })).text, /^No leak/);
  match(
    (await experiment(program, { nodes: 1, steps: 20_000 })).text,
    /^Leak: [^]*\nThe run had 1 node\. A table with a limit above 9,200 entries would look the same\./,
  );
});

/** Leaks with each read if the cluster has such a number of nodes. */
function leaksWith(hasSize: (nodes: number) => boolean): Program {
  return (host) => {
    const leak = hasSize(host.peers.length + 1) ? "read" : undefined;
    return programOf({ ...PLAIN, leak })(host);
  };
}

test("leaks: a leak that the challenge's nodes don't have is none", async () =>
  match(
    (await experiment(leaksWith((nodes) => nodes === 3), {
      nodes: 5,
      tableLimit: 300,
    })).text,
    /^No leak: .* in 5 nodes.*\n.*\n.*\nWith only 3 nodes, memory did keep growing/,
  ));

test("leaks: a leak says so if the run with all nodes has no verdict", async () => {
  const program: Program = (host) =>
    host.peers.length > 2 ? () => {} : leaksWith(() => true)(host);
  match(
    (await experiment(program, { nodes: 5, tableLimit: 300 })).text,
    /^Leak: [^]*The run had 3 nodes\. A run with all 5 could not confirm it, as the program sent too little/,
  );
});

test("leaks: a verdict says whether the growth follows requests, time or the outage", async () => {
  match(await textOf({ leak: "read" }), /It follows the requests/);
  match(await textOf({ leak: "tick" }), /an hour\.\n.*\nIt follows time/);
  match(await textOf({ leak: "outage" }), /^Leak: in a long outage/);
});

test("leaks: a storm shows its cause, and the types and directions of its messages", async () => {
  const type = "pass\u001b[2J";
  const program = changed(({ id, send }) => (body) => {
    if (id === "n2" || ![type, "read"].includes(body.type)) return;
    send(id === "n0" ? "n1" : "n0", { type });
    return body.type === type;
  });
  const { text } = await experiment(program);
  match(
    text,
    /^No verdict: the nodes sent 30,000 messages .*\nCause: .*the same "pass\\u001b\[2J".*\n.*was delivering.*\n +100 % +"pass\\u001b\[2J" +n\d → n\d and n\d → n\d\nThe run had 3 nodes\.$/,
  );
  doesNotMatch(text, /retry/);
});

test("leaks: a flood of errors gets the cause and the fix of gyre test", async () => {
  const program = changed(({ id, send }) => ({ type }) => {
    if (id === "n2" || !["error", "read"].includes(type)) return;
    send(id === "n0" ? "n1" : "n0", { type: "error", code: 10 });
    return type === "error";
  });
  const { text } = await experiment(program);
  match(
    text,
    /\nCause: Errors answer errors .*\n {2}Fix: don't answer replies/,
  );
});

test("leaks: when time runs out, the verdict says what took it", async () => {
  const program = changed(({ every }) => {
    every(1, () => {});
    return () => {};
  });
  const { text, verdict } = await experiment(program, { steps: 30_000 });
  assertEquals(verdict, { verdict: "unknown", reason: "out-of-time" });
  match(
    text,
    /time on:\n +\d+ s +timers: each node woke up 1,\d+ times a second/,
  );
});
