/** `gyre show`. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { readArguments } from "../../support/test_command.ts";
import type { Conditions } from "../../../lib/testing/causes/pointers.ts";
import { Filter } from "../../../lib/tools/debugging/filter.ts";
import { Listing } from "../../../lib/tools/debugging/listing.ts";
import { eachEvent } from "../../../lib/tools/debugging/read_messages.ts";
import { openRun } from "../../../lib/tools/debugging/stored_run.ts";
import { isWindows } from "../../../lib/tools/system/system.ts";
import { writeMessages } from "../../../lib/tools/report/store/messages_file.ts";
import {
  countFrom,
  TimedLogs,
} from "../../../lib/tools/report/store/timed_logs.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { fakeMachine } from "../../support/runner/fake_machine.ts";
import { test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";
import { gyre, message, RUN, storeOf } from "../../support/debugging/runs.ts";
import { startGyre } from "../../gallery/gyre.ts";

const EVENTS = [
  message(-5, "c0", "n0", { type: "init", msg_id: 1 }),
  { t: 0, e: "fault", kind: "pause", node: "n1", until: 50 },
  message(
    0,
    "c1",
    "n0",
    { type: "send", key: "7", msg: 41, msg_id: 1 },
    { op: 0 },
  ),
  message(
    1,
    "n0",
    "lin-kv",
    { type: "read", key: "log_7", msg_id: 1 },
    { arrived: [11] },
  ),
  message(2, "n0", "n1", { type: "copy", values: [41] }, { arrived: [102] }),
  message(11, "lin-kv", "n0", { type: "read_ok", value: 3, in_reply_to: 1 }),
  { t: 12, e: "log", node: "n0", text: "2026/12/01 00:00:00 stored 41 in 7" },
  message(13, "n0", "c1", { type: "send_ok", offset: 4, in_reply_to: 1 }),
  { t: 60, e: "log", node: "n1", text: "17 keys, 0.41 s" },
  message(
    70,
    "n0",
    "n1",
    { type: "copy", msg_id: 41 },
    { arrived: [], lost: "partition" },
  ),
  message(
    200,
    "c2",
    "n1",
    { type: "poll", offsets: { 7: 0 }, msg_id: 1 },
    { op: 1 },
  ),
];

/** Returns the lines for a run's directory, without their indentation. */
async function listed(run: string, conditions: Partial<Conditions> = {}) {
  const lines: string[] = [];
  const filter = new Filter(conditions);
  const listing = new Listing(filter, (line) => lines.push(line.trim()));
  await eachEvent(await openRun(run), (event) => listing.add(event));
  listing.flush(Infinity);
  return lines;
}

test("show prints the latest run on one clock", () =>
  inFolder(storeOf(EVENTS), async (folder) => {
    const { code, stdout } = await gyre(folder, ["show"]);
    assertEquals(stdout.split("\n"), [
      " -0.005 s  c0 sent init to n0",
      "  0.000 s  until 0.050 s, pause: node n1",
      '  0.000 s  operation 0: c1 sent send {"key":"7","msg":41} to n0',
      '  0.001 s  n0 sent read {"key":"log_7"} to lin-kv, arrived at 0.011 s',
      '  0.002 s  n0 sent copy {"values":[41]} to n1, arrived at 0.102 s',
      '  0.011 s  lin-kv replied read_ok {"value":3} to n0',
      "  0.012 s  n0 logged: stored 41 in 7",
      '  0.013 s  operation 0: n0 replied send_ok {"offset":4} to c1',
      "  0.060 s  n1 logged: 17 keys, 0.41 s",
      "  0.070 s  n0 sent copy to n1, lost (partition)",
      '  0.200 s  operation 1: c2 sent poll {"offsets":{"7":0}} to n1',
      "",
    ]);
    assertEquals(code, 0);
  }));

test("show names the run, as it may be older than the last search", () => {
  const results = {
    passed: false,
    command: "gyre sim 4 --seed 2",
    figures: { messagesPerOperation: 1 },
    limits: [],
    text: [],
  };
  const files = {
    ...storeOf(EVENTS),
    [`${RUN}/results.json`]: JSON.stringify(results),
  };
  return inFolder(files, async (folder) => {
    const { stderr } = await gyre(folder, ["show"]);
    assertEquals(
      stderr,
      `The run ${normalize(RUN)} did not pass: gyre sim 4 --seed 2\n`,
    );
  });
});

test("show takes the latest run of a challenge, even beside a folder of that name", () => {
  const files: Record<string, string> = { "3d/main.go": "" };
  ["3d", "3d", "3e"].forEach((id, i) => {
    const run = `store/broadcast/20261201T00000${i}.000Z`;
    const events = ["gossip", "other"].map((type) =>
      message(1001, "n0", "n1", { type, i })
    );
    files[`${run}/messages.jsonl`] = Object.values(storeOf(events))[0]!;
    files[`${run}/results.json`] = JSON.stringify({
      challenge: { id },
      figures: { messagesPerOperation: 1 },
      limits: [],
      text: [],
    });
  });
  return inFolder(files, async (folder) => {
    const { stdout } = await gyre(folder, [
      "show",
      "3d",
      "--type",
      "gossip",
      "--to",
      "1.001",
    ]);
    assertEquals(stdout, '  1.001 s  n0 sent gossip {"i":1} to n1\n');
    const { code, stderr } = await gyre(folder, ["show", "3c"]);
    assertStringIncludes(stderr, "no run of challenge 3c");
    assertEquals(code, 2);
  });
});

test("show filters by node, operation, type, value, key and time", () =>
  inFolder(storeOf(EVENTS), async (folder) => {
    const run = `${folder}/${RUN}`;
    const times = async (conditions: Partial<Conditions>) =>
      (await listed(run, conditions)).map((line) =>
        Math.round(parseFloat(line) * 1000)
      );
    // Incoming messages are listed at the time they arrived, not the time they were sent.
    assertEquals((await listed(run, { ends: ["n1"] })).slice(1), [
      "0.060 s  n1 logged: 17 keys, 0.41 s",
      "0.070 s  n0 sent copy to n1, lost (partition)",
      '0.102 s  n1 got copy {"values":[41]} from n0',
      '0.200 s  operation 1: n1 got poll {"offsets":{"7":0}} from c2',
    ]);
    assertEquals(await times({ operations: [0] }), [0, 1, 2, 11, 12, 13]);
    assertEquals(await times({ operations: [0, 1] }), [
      0,
      1,
      2,
      11,
      12,
      13,
      200,
    ]);
    // `--type`, `--value` and `--key` never hide faults, such as partitions.
    assertEquals(await times({ types: ["copy", "poll"] }), [0, 2, 70, 200]);
    assertEquals(await times({ value: "41" }), [0, 0, 2, 12]);
    assertEquals(
      await times({ value: "12" }),
      [0],
      "a log line's date is no value",
    );
    assertEquals(await times({ key: "7" }), [0, 0, 1, 11, 12, 13, 200]);
    assertEquals(await times({ fromMs: 12, toMs: 60 }), [0, 12, 13, 60]);
    assertEquals(await times({ ends: ["n1"], fromMs: 80, toMs: 110 }), [102]);
  }));

test("show keeps large integers and whole floats exact", () => {
  const store = storeOf([message(0, "n0", "n1", { type: "ids", ids: "IDS" })]);
  const [[path, file]] = Object.entries(store) as [[string, string]];
  const ids = "[9007199254740993,1.0]";
  return inFolder({ [path]: file.replace('"IDS"', ids) }, async (folder) => {
    assertEquals(
      await listed(`${folder}/${RUN}`, { value: "9007199254740993" }),
      [
        `0.000 s  n0 sent ids {"ids":${ids}} to n1`,
      ],
    );
  });
});

test("a node's text can't control the terminal, also not in JSON", () => {
  const evil = "\x1b]0;title\x07\x1b[2J\x9b1m\r\x7fend";
  const events = [
    { t: 0, e: "log", node: "n0", text: evil },
    message(1, "n0", "n1", { type: evil, [evil]: evil }),
  ];
  return inFolder(storeOf(events), async (folder) => {
    const [plain, json] = await Promise.all([
      gyre(folder, ["show"]),
      gyre(folder, [
        "show",
        `${RUN}/messages.jsonl`,
        "--json",
        "--to",
        "0.0005",
      ]),
    ]);
    for (const { stdout } of [plain, json]) {
      assertStringIncludes(stdout, "end");
      assertEquals(stdout.replaceAll("\n", "").match(/\p{Cc}/gu), null);
    }
    assertEquals(JSON.parse(json.stdout), events[0]);
  });
});

test("show says what is wrong with a run or a filter", () => {
  const released = fileURLToPath(
    new URL("tests/released/runs/broadcast", root),
  );
  const store = storeOf(EVENTS);
  const [file] = Object.values(store) as [string];
  const files = {
    ...store,
    "cut/messages.jsonl": file.slice(0, -9),
    "short/messages.jsonl": file.replace(
      '"format":1',
      '"format":1,"events":12',
    ),
    "full/results.json": '{ "command": "gyre te',
    "full-later/results.json": "",
    "full-later/messages.jsonl": file.slice(0, -9),
    "cut/copy.jsonl": file,
    "cut/notes.txt": "notes",
    "later/messages.jsonl": file.replace('"format":1', '"format":2'),
  };
  const cases: [string[], number, RegExp][] = [
    [
      [`${released}/20261201T000000.000Z`],
      2,
      /an earlier version .* without messages.jsonl.* repeat the run.*: gyre test 3a/,
    ],
    [
      [`${released}/20261202T000000.000Z`],
      2,
      /gyre leaks, which stores no messages/,
    ],
    [["cut"], 2, /line 12 of cut.messages.jsonl is damaged/],
    [["short"], 2, /has only 11 of its 12 events/],
    [["full"], 2, /full was not stored completely, .* the disk is full/],
    [["full-later"], 2, /damaged: full-later was not stored completely/],
    [["cut/copy.jsonl"], 0, /^$/],
    [["cut/notes.txt"], 2, /notes.txt has no messages of a run/],
    [["later"], 2, /from a later version/],
    [["--node", "n7"], 2, /no node 'n7'/],
    [["--operation", "9"], 1, /nothing in this run matches/],
  ];
  return inFolder(files, async (folder) => {
    await using server = startGyre();
    for (const [args, expected, pattern] of cases) {
      const { code, stderr } = await server.run(folder, ["show", ...args]);
      assert(pattern.test(stderr), stderr);
      assertEquals(code, expected);
    }
  });
});

test({
  name: "show ends quietly when its reader has gone",
  ignore: isWindows, // Deno's own pipes may panic in these tests
  fn: () => {
    const many = Array.from(
      { length: 20_000 },
      (_, t) => message(t, "n0", "n1", { type: "x" }),
    );
    return inFolder(storeOf(many), async (cwd) => {
      const main = fileURLToPath(new URL("main.ts", root));
      const child = spawn(Deno.execPath(), ["run", "-A", main, "show"], {
        cwd,
      });
      child.stdin.end();
      child.stdout.once("data", () => child.stdout.destroy());
      const [[code], stderr] = await Promise.all([
        once(child, "exit"),
        text(child.stderr),
      ]);
      assertEquals([code, stderr], [0, ""]);
    });
  },
});

test("a test stores its set-up, its faults, and its log lines between the messages", () =>
  inFolder({}, async (folder) => {
    const line =
      "-w echo --node-count 3 --time-limit 1 --rate 2 --nemesis partition";
    const command = readArguments([
      ...line.split(" "),
      "--bin",
      Deno.execPath(),
    ]);
    assert(command !== "help");
    const options = { ...command.options, seed: 1 };
    const machine = fakeMachine((node) => async ({ echo, msg_id }) => {
      node.options.onLog!(`Received {"body":{"msg_id":${msg_id}}}`);
      node.options.onLog!("thinking");
      await node.sleep(5);
      return { echo };
    });
    const logs = new TimedLogs();
    const result = await new TestRun(options, machine, {
      print() {},
      onLog: (node, text) =>
        logs.add({ atMs: machine.time.nowUs() / 1000, node, text }),
    }).run();
    countFrom(result, logs.lines);
    writeMessages(folder, result, logs, options, {});
    const lines = await listed(folder);
    assertEquals(lines.filter((one) => /^-0.* sent init /.test(one)).length, 3);
    assert(
      lines.some((one) => /^0.000 s {2}until .*, partition: n\d/.test(one)),
    );
    const shape = (line: string) => line.replace(/ \{.*\}|\b[nc]\d+/g, "");
    assertEquals((await listed(folder, { operations: [0] })).map(shape), [
      "0.000 s  operation 0:  got echo from ",
      "0.001 s   logged: thinking",
      "0.006 s  operation 0:  replied echo_ok to ",
    ]);
    const { leftOut, program, events } = await openRun(folder);
    assertEquals(events, lines.length);
    assertEquals(leftOut.echoes, result.history.length);
    assertEquals(program, { bin: Deno.execPath(), args: [] });
  }));
