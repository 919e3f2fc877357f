/** The list of `gyre serve`. */
import { assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { runsPage } from "../../../../lib/tools/report/pages/runs_page.ts";
import {
  quotedForSh,
  quotedForWindows,
} from "../../../../lib/tools/util/shell.ts";
import { testOn } from "../../../support/report/test_on.ts";

Deno.test("for older runs, the list reads the program, the kind of run and the challenge from the command", () => {
  const { summary } = testOn(
    ["-w", "echo"],
    [{
      f: "echo",
      value: 1,
      result: 1,
    }],
  );
  const cells = (command: string) => {
    const results = { ...summary, command, text: [] };
    const html = runsPage([{
      workload: "echo",
      time: "20260101T000000Z",
      results,
    }]);
    return [...html.matchAll(/<td(?: \w+="[^"]*")*>(.*?)<\/td>/g)].slice(1, 4)
      .map((
        [, text],
      ) => text);
  };
  assertEquals(
    [
      "gyre test -w echo --bin ./a -- --bin b --virtual-time",
      `gyre test 1 '--bin=./it'"'"'s <b>' --virtual-time`,
      "deno run -A /gyre/main.ts sim 1 --bin ./a --seed 3",
      "deno task sim --node a.ts --node b.ts",
      "gyre sim --seed 3",
    ].map(cells),
    [
      ["./a", "test", "echo"],
      ["./it's &lt;b>", "test, virtual time", "1 echo"],
      ["./a", "sim", "1 echo"],
      ["b.ts", "sim", "echo"],
      ["Gyre's own nodes", "sim", "echo"],
    ],
  );
});

/** Returns the cells of a run, from the program to the verdict. */
function cellsOf(fields: object): string[] {
  const { summary } = testOn(["1"], [{ f: "echo", value: 1, result: 1 }]);
  const results = {
    ...summary,
    command: "gyre leaks 3c --bin old",
    text: [],
    ...fields,
  };
  const html = runsPage([{
    workload: "echo",
    time: "20260101T000000Z",
    results,
  }]);
  return [...html.matchAll(/<td[^>]*>(.*?)<\/td>/g)].slice(1, 5).map((
    [, text],
  ) => text!);
}

Deno.test("the list takes its columns from the fields of a run, and not from its command", () => {
  assertEquals(
    [
      { kind: "test", program: "a" },
      { kind: "test", program: "a", virtualMs: 1 },
      { kind: "sim", virtualMs: 1 },
      { kind: "leaks", program: "b", verdict: "no-leak" },
      { kind: "leaks", verdict: "no-leak" },
    ].map((fields) => cellsOf(fields).slice(0, 3).join(" | ")),
    [
      "a | test | 1 echo",
      "a | test, virtual time | 1 echo",
      "Gyre's own nodes | sim | 1 echo",
      "b | leaks | 1 echo",
      "old | leaks | 1 echo",
    ],
  );
});

Deno.test("the list has the terminal's words for verdicts", () => {
  const failed = { passed: false };
  const limits = [{
    figure: "messagesPerOperation",
    value: 40,
    limit: 30,
    met: false,
  }];
  const words = {
    "passed": {},
    "passed, with 1 hint": { hints: ["a"] },
    "failed": { ...failed, verdict: "invalid" },
    "failed: over a limit": { ...failed, limits },
    "no verdict": { ...failed, verdict: "unknown" },
    "n1 is stuck, although Maelstrom accepts the run": {
      stuck: { nodes: ["n1"], waitsForLock: true },
    },
    "leak": { kind: "leaks", verdict: "leak" },
    "no leak": { kind: "leaks", verdict: "no-leak" },
    "damaged results.json": { stuck: "damaged" },
  };
  assertEquals(
    Object.values(words).map((fields) =>
      cellsOf({ reservations: undefined, ...fields })[3]
    ),
    Object.keys(words),
  );
  assertEquals(cellsOf({ kind: "leaks", verdict: "unknown" })[3], "no verdict");
});

Deno.test("the list hides the values of --env, however the stored command quotes them", () => {
  const { summary } = testOn(["1"], [{ f: "echo", value: 1, result: 1 }]);
  const values = [
    "sesame",
    "open sesame",
    "it's sesame",
    'a"sesame"<b>',
    "a$sesame",
    "x=sesame\n",
  ];
  for (const value of values) {
    for (const quote of [quotedForSh, quotedForWindows]) {
      for (const words of [["--env", `KEY=${value}`], [`--env=KEY=${value}`]]) {
        const command = ["gyre", "test", ...words, "--env", "KEY=2"].map(quote)
          .join(" ");
        const results = { ...summary, command, text: [`n0 got ${value}`] };
        const html = runsPage([{ workload: "echo", time: "", results }]);
        doesNotMatch(html, /sesame|KEY=2/);
        match(html, /--env.*KEY.*\[hidden][^]*n0 got \[hidden]/);
      }
    }
  }
});

Deno.test("only damaged results have the colour of a warning, among the runs without a verdict", () => {
  const states = [
    { unfinished: "running" },
    { unfinished: "stopped" },
    { hasResultsFile: true },
    {},
  ] as const;
  const html = runsPage(
    states.map((state) => ({
      workload: "",
      time: "",
      results: undefined,
      ...state,
    })),
  );
  assertEquals(html.match(/(?<=<td class=")\w*(?=" title)/g), [
    "running",
    "soft",
    "unknown",
    "soft",
  ]);
});

Deno.test("the list lets a path wrap only after the name of a folder, and keeps it text", () => {
  assertEquals(
    ["../a_b/<c>.py", "a\\b"].map((program) =>
      cellsOf({ kind: "test", program })[0]
    ),
    ["../a_b/<wbr>&lt;c>.py", "a\\<wbr>b"],
  );
});
