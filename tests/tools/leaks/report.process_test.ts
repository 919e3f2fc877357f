/** The files of a stored run of `gyre leaks`. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { assertEquals, assertStringIncludes } from "@std/assert";
import {
  NO_WORDS,
  readTestCommand,
} from "../../../lib/commands/test_options/options.ts";
import {
  markRunning,
  readUnfinished,
} from "../../../lib/tools/report/store/running.ts";
import { saveLeaks } from "../../../lib/tools/leaks/report.ts";
import type { LeakResult } from "../../../lib/tools/leaks/verdict.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import {
  byLine,
  leak,
  lineSample,
  sample,
} from "../../support/leaks/made_up.ts";

const SITE = {
  file: "/missing/a.py",
  line: 1,
  objects: 40,
  bytes: 4000,
  withoutLoss: { objects: 0, bytes: 0 },
};

async function saved(result: Omit<LeakResult, "log">) {
  const folder = temporaryFolder();
  mkdirSync(join(folder, "node-logs"));
  const { options } = readTestCommand({ workload: "echo" }, NO_WORDS, {
    bin: "fake",
    args: [],
  });
  markRunning(folder);
  await saveLeaks(folder, {
    stored: {
      kind: "leaks",
      verdict: result.verdict.verdict,
      seed: 7,
      big: 2n ** 40n,
    } as never,
    result: { ...result, log: ["one", "two"] },
    options: { ...options, seed: 7, load: { leakLoad: {} } as never },
    invocation: { gyre: "gyre", program: undefined, startedMs: Infinity },
    shown: "store",
    repeat: "gyre leaks again",
  });
  assertEquals(readUnfinished(folder), undefined);
  return (name: string) => readFileSync(join(folder, name), "utf8");
}

/** Returns the headings of a page, and the labels in its code. */
const outline = (html: string) =>
  [
    ...html.replace(/<(style|script)[^]*?<\/\1>/g, "").matchAll(
      /<(?:h[123]|summary)[^>]*>(.*?)<\/|(\w+ here)/g,
    ),
  ].map(([, heading, label]) => heading ?? label);

test("leaks: a run is stored with its samples, its log and the library's fix", async () => {
  const held = { site: { name: "A" }, objects: 1, bytes: 2 };
  const samples = [
    lineSample({ live: { a: held }, control: { a: held } }),
    lineSample({ rounds: 2 }),
  ];
  const sites = [
    SITE,
    { ...SITE, line: 2, variable: "v" },
    { ...SITE, line: 3, unit: "goroutine" },
    { ...SITE, line: 4, unit: "task" },
  ];
  const library = {
    cause: () => "it leaks",
    fix: "mend it",
    calls: /x/,
    details: "The code",
  } as never;
  const read = await saved({
    verdict: leak(),
    samples,
    byLine: byLine({ question: "lost", sites }),
    library,
  });
  assertEquals(
    read("results.json"),
    '{\n  "kind": "leaks",\n  "verdict": "leak",\n  "seed": 7,\n  "big": 1099511627776\n}\n',
  );
  const [first, second] = read("samples.jsonl").split("\n", 2).map((line) =>
    JSON.parse(line)
  );
  assertEquals(
    [first.live, first.control, second.live, second.control],
    [[held], [held], [], undefined],
  );
  assertEquals(
    [read("node-logs/n1.log"), read("fix.md")],
    ["one\ntwo\n", "The code\n"],
  );
  assertEquals(outline(read("index.html")), [
    "Leak: each lost message leaves 80 bytes behind, even after the network has healed.",
    "Your code",
    "Allocated here",
    "Assigned here",
    "Waiting here",
    "Started here",
    "Growth",
    "Growing memory in kB",
    "The fix",
    "Text and logs",
    "The verdict",
    "The log of n1",
  ]);
  for (
    const text of [
      "gyre leaks again",
      "seed 7",
      "v: 40 entries",
      "“The fix”, below",
    ]
  ) assertStringIncludes(read("index.html"), text);
});

test("leaks: the page of a pass leads with its growth, and with what it did not check", async () => {
  const samples = [sample(), sample({ ms: 1 })];
  const read = await saved({
    verdict: { verdict: "no-leak", messages: 1, bytes: 1, smallestLeak: 1 },
    samples,
  });
  assertEquals(
    read("samples.jsonl"),
    samples.map((sample) => `${JSON.stringify(sample)}\n`).join(""),
  );
  assertEquals(outline(read("index.html")), [
    "No leak: n1 stayed at 1 byte over the last 1 messages to clients and services (less than 1 bytes each).",
    "Growth",
    "Memory in MB",
    "Not checked",
    "Text and logs",
    "The verdict",
    "The log of n1",
  ]);
});
