/** The parts of reports that only unusual runs or a broken terminal reach. */
import { EventEmitter } from "node:events";
import { join } from "node:path";
import process from "node:process";
import { gunzipSync } from "node:zlib";
import { Buffer } from "node:buffer";
import { assertEquals, assertThrows } from "@std/assert";
import { nextStepLines } from "../../../lib/commands/suggestions/next_steps.ts";
import {
  coloured,
  formatted,
} from "../../../lib/tools/report/pages/formatter.ts";
import { playerPart } from "../../../lib/tools/report/pages/player.ts";
import { describeRun } from "../../../lib/tools/report/pages/run_facts.ts";
import { FILE_LIMITS } from "../../../lib/tools/process/node_files.ts";
import { filesLines } from "../../../lib/tools/report/terminal/details.ts";
import { progressText } from "../../../lib/tools/report/terminal/progress.ts";
import { resultJson } from "../../../lib/tools/report/terminal/result_text.ts";
import {
  coloured as colouredForTerminal,
  guardConsole,
} from "../../../lib/tools/report/terminal/safe_console.ts";
import { reportUncaught } from "../../../lib/tools/report/terminal/unexpected_error.ts";
import { checkTable } from "../../support/commands/check_table.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { resultWith, storedIn } from "../../support/results.ts";
import { testOn } from "../../support/report/test_on.ts";

Deno.test("formatter: headings rank below the report's own, and known languages get colours", () => {
  assertEquals(
    formatted("# a\n\nb\n\n```c\nint\n```\n\n```\n<\n```"),
    '<h3>a</h3>\n<p>b</p>\n<pre tabindex="0"><code><span class="hljs-type">int</span></code></pre>\n<pre tabindex="0"><code>&lt;</code></pre>\n',
  );
  assertEquals(coloured("def ? <", "python").includes("hljs-keyword"), true);
});

Deno.test("the list of runs reads what it can from any older command", () =>
  checkTable(
    (command) => Object.values(describeRun({ command } as never)).join("|"),
    {
      "3c --bin a": "a||3c",
      "x3c": "||",
      "3cc": "||",
      "gyre test 3C --bin a --bin=b --node c": "b|test|3C",
      "gyre test --bin": "|test|",
      "gyre test 1 --virtual-time --bin 'a b'\"'\"'c' -- --bin d":
        "a b'c|test, virtual time|1",
      "gyre leaks 4 --virtual-time --bin a=b": "a=b|leaks|4",
      "gyre sim --bin x--y=z": "x--y=z|sim|",
      "deno run a/sim/cli --node a": "a|sim|",
      "latest tests sim": "Gyre's own nodes|sim|",
    },
  ));

Deno.test("the list of runs needs a command only for runs without the fields", () => {
  const command = "gyre leaks 4 --bin a";
  const cases = [
    [{}, "||"],
    [{ command, challenge: { id: "1" } }, "a|leaks|1"],
    [{ command, kind: "leaks" }, "a|leaks|4"],
    [{ command, kind: "leaks", program: "b" }, "b|leaks|"],
    [{ command, kind: "sim", virtualMs: 1 }, "Gyre's own nodes|sim|"],
  ] as const;
  for (const [results, facts] of cases) {
    assertEquals(Object.values(describeRun(results as never)).join("|"), facts);
  }
});

test("player: a cut recording says which time it has, and can't end its script element", () => {
  const { result, summary } = testOn(["1"], []);
  const part = (changes: object) =>
    playerPart(
      { ...result, ...changes },
      ["n0"],
      summary.diagnosis,
      [],
      undefined,
    );
  assertEquals(part({}), "<p>No messages were sent.</p>");
  const line = '{"src":"n0","dest":"n1","body":{"type":"<"}}';
  const messages = [1.5e6, 2.5e6].map((sentUs) => (
    { sentUs, src: "n0", dest: "n1", line }
  ));
  const textOf = (html: string) => /40 ms\.(.*)<\/p>/.exec(html)?.[1];
  assertEquals(textOf(part({ messages, messageCount: 2 })), "");
  const html = part({ messages, messageCount: 3 });
  assertEquals(
    textOf(html),
    " The player has only those from 1.5 to 2.5 s; the others would make this page too large.",
  );
  const [, data = ""] = /id="recording">([^<]*)/.exec(html) ?? [];
  const json = String(gunzipSync(Buffer.from(data, "base64")));
  assertEquals(
    [json.includes("<"), JSON.parse(json)],
    [false, {
      nodes: ["n0"],
      messages,
      faults: [],
      startMs: 1500,
      involved: [],
      logs: [],
    }],
  );
});

Deno.test("details: each count of the nodes' files has its line", () => {
  const linesFor = (count: number) =>
    filesLines({
      directory: "run",
      files: { kept: count, dropped: 2 * count, uncopied: 3 * count },
    });
  const folder = join("run", "node-files");
  const { files, bytes } = FILE_LIMITS;
  assertEquals(linesFor(0), []);
  assertEquals(linesFor(1), [
    `Kept 1 file of the nodes in ${folder}`,
    `Deleted 2 files of the nodes: a run keeps up to ${files} readable files and ${
      bytes / 1e6
    } MB.`,
    `Deleted 3 files of the nodes that can't be copied to ${folder}`,
  ]);
});

Deno.test("details: only --verbose shows more than one next step", () => {
  const steps = (nextSteps: object, directory: string, isVerbose?: boolean) => {
    const stored = {
      ...storedIn(directory),
      nextSteps: { show: ["-a"], ...nextSteps },
    };
    return nextStepLines(resultWith("invalid", { stored }), "gyre", isVerbose);
  };
  const all = { sim: ["1"], replay: "n1" };
  assertEquals(steps({}, "latest"), ["Messages and logs: gyre show -a"]);
  assertEquals(steps(all, "run"), ["Look for a short run: gyre sim 1"]);
  assertEquals(steps(all, "run", true), [
    "Look for a short run: gyre sim 1",
    "Messages and logs: gyre show run -a    Debug: gyre replay n1 run",
  ]);
});

Deno.test("JSON: a search has its seeds, and its run only if that is stored", () => {
  const seeds = { first: 1, passed: 2, failed: [] };
  const search = {
    verdict: "valid",
    seeds,
    preface: ["first"],
    blindSpots: [],
  };
  const common = {
    verdict: "valid",
    seeds,
    reservations: [],
    staleBuild: undefined,
  };
  const jsonOf = (changes: object) =>
    resultJson({ ...resultWith("valid"), search, ...changes } as never);
  assertEquals(jsonOf({ kind: "search" }), {
    ...common,
    passed: true,
    text: ["first", "valid"],
    run: undefined,
  });
  const failure = resultWith("invalid", {
    json: { a: 1 },
    stored: storedIn("run"),
  });
  assertEquals(jsonOf(failure), {
    ...common,
    passed: false,
    text: ["first", "invalid", `Details: ${join("run", "index.html")}`],
    run: { a: 1, directory: "run" },
  });
});

Deno.test("progress: it starts with the nodes, and a malformed reply comes before the faults", () => {
  const text = (nowMs: number, requests: number, more = {}) =>
    progressText({ nowMs, requests, faults: [], ...more } as never, 2000);
  const faults = ["partition", "kill", "pause", "drift"];
  assertEquals([
    text(0, 0),
    text(0, 1),
    text(2000, 0, { faults }),
    text(1, 0, { faults, malformed: { type: "read", detail: "no value" } }),
  ], [
    "starting the nodes",
    "0 of 2 s, 1 request",
    "2 of 2 s, 0 requests, network partitioned, nodes killed, nodes paused, drift",
    '0 of 2 s, 0 requests, malformed reply to "read": no value',
  ]);
});

Deno.test("console: each method keeps only Gyre's own colours, and outlasts a closed terminal", () => {
  const names = ["log", "error", "warn", "info", "debug"] as const;
  const printed: string[] = [];
  const print = (text: string) => {
    if (/^E[A-Z]+$/.test(text)) {
      throw Object.assign(new Error(text), { code: text });
    }
    printed.push(text);
  };
  const stderr = new EventEmitter();
  using _process = replaced<object>(process, { stderr });
  using _console = replaced(
    console,
    Object.fromEntries(names.map((name) => [name, print])),
  );
  guardConsole();
  const own = colouredForTerminal("own", 32);
  for (const name of names) console[name](own, "\x1b[31mforeign\x1b[0m");
  assertEquals(
    printed.map((text) =>
      text.startsWith(own) && !text.slice(own.length).includes("\x1b")
    ),
    names.map(() => true),
  );
  stderr.emit("error", new Error("closed"));
  console.log("EIO");
  assertThrows(() => console.log("ENOSPC"), Error, "ENOSPC");
});

Deno.test("an uncaught error or rejection is printed, and ends the process with code 1", () => {
  const [events, calls] = [new EventEmitter(), [] as unknown[]];
  const note = (value: unknown) => void calls.push(value);
  using _process = replaced<object>(process, {
    on: events.on.bind(events),
    exit: note,
  });
  using _console = replaced(console, { error: note });
  reportUncaught("gyre x");
  events.emit("uncaughtException", new Error("a"));
  events.emit("unhandledRejection", "b");
  assertEquals(calls, ["gyre x: a", 1, "gyre x: b", 1]);
});
