/** The frame that all reports share. */
import { assertEquals } from "@std/assert";
import {
  folded,
  namesOf,
  type Report,
  reportHtml,
} from "../../../../lib/tools/report/pages/first_screen.ts";
import { layOutPanes } from "../../../../lib/tools/report/pages/story_panes.ts";
import type { Diagnosed } from "../../../../lib/tools/diagnosis/diagnose.ts";
import type { Story } from "../../../../lib/tools/diagnosis/story/story.ts";
import { page } from "../../../../lib/tools/report/pages/page.ts";
import { runsPage } from "../../../../lib/tools/report/pages/runs_page.ts";
import { nameAfterTime } from "../../../../lib/tools/report/store/store.ts";
import { EMBEDDED } from "../../../../lib/tools/util/embedded.ts";
import { markup } from "../../../../lib/testing/util/html.ts";
import { block, mark, sourcesOf } from "../../../support/source/sources.ts";
import { arrow, failure, note } from "../../../support/report/story_parts.ts";

const invocation = { gyre: "gyre", program: undefined, startedMs: 0 };

Deno.test("report: the first screen omits absent facts, panes, commands and sections", () => {
  const report: Report = {
    invocation,
    shade: "invalid",
    word: "failed",
    headline: "<n0> crashed",
    notes: [{ label: "Cause", text: "a", rows: ["b", "c"] }, { text: "d" }],
    facts: ["echo", undefined, "seed 1"],
    panes: [false],
    commands: { Repeat: "gyre test", Debug: undefined },
    sections: { Logs: folded("n0", ""), Charts: false },
  };
  const html = reportHtml(report);
  assertEquals(
    /<title>(.*?)<\/title>/.exec(html)?.[1],
    "failed: &lt;n0> crashed",
  );
  assertEquals(
    html.slice(html.indexOf('<p class="soft">'), html.indexOf("<script>"))
      .split("\n"),
    [
      '<p class="soft">echo · seed 1</p></header>',
      '<section class="card verdict invalid" tabindex="0">',
      '<h1><span class="word">failed</span> &lt;n0> crashed</h1>',
      '<div class="note "><b>Cause</b><div>a<pre>b',
      "c</pre></div></div>",
      '<div class="note soft"><b></b><div>d</div></div>',
      "</section>",
      "",
      '<div class="commands"><div class="command"><span>Repeat</span><code tabindex="0">gyre test</code><button class="button small" aria-label="Copy: Repeat" hidden>Copy</button></div></div>',
      "</div>",
      '<section class="card more"><h2>Logs</h2>',
      '<details><summary>n0</summary><pre tabindex="0">empty</pre></details></section>',
      "",
    ],
  );
});

Deno.test("report: a run is named by its challenge, or else by its workload", () => {
  assertEquals(namesOf(undefined, "echo", invocation), ["echo", undefined]);
  const challenge = { id: "1" } as Parameters<typeof namesOf>[0];
  assertEquals(
    namesOf(challenge, "echo", { ...invocation, program: "/a/node.py" }),
    ["Challenge 1, echo", "node.py"],
  );
});

function screenOf(parts: Partial<Story>, fields: Partial<Diagnosed> = {}) {
  const run = failure(parts, {
    workload: "echo",
    seed: 1,
    limits: [],
    hints: [],
    reservations: [],
    ...fields,
  });
  return layOutPanes(run, sourcesOf({}), invocation);
}

Deno.test("panes: the facts say how the run was played", async () => {
  const facts = async (...args: Parameters<typeof screenOf>) =>
    (await screenOf(...args)).facts.filter(Boolean);
  assertEquals(await facts({}), ["echo", "gyre test", "seed 1", "2 nodes"]);
  assertEquals(await facts({ isSearch: true }, { virtualMs: 5 }), [
    "echo",
    "gyre sim",
    "virtual time",
    "seed 1",
    "2 nodes",
  ]);
});

Deno.test("panes: the notes keep their order, without empty ones or those for the terminal", async () => {
  const { notes } = await screenOf({
    headline: {
      heading: "",
      error: "error",
      rest: "rest",
    } as Story["headline"],
    aboutRepeat: ["repeat"],
    problems: {
      details: ["detail"],
      others: ["other"],
    } as unknown as Story["problems"],
    notes: [note("Cause", "cause")],
    remarks: [
      note(undefined, "remark"),
      note(undefined, "no", { only: "terminal" }),
    ],
  });
  assertEquals(
    notes.map(({ label = "", text, rows = [] }) => `${label}:${text}${rows}`),
    [
      "Error:error",
      ":repeat",
      "Cause:cause",
      "More:detail,other",
      ":rest",
      ":remark",
    ],
  );
});

Deno.test("panes: their remarks depend on the lines, functions and messages that are known", async () => {
  const remarks = async (parts: Partial<Story>) =>
    markup`${(await screenOf(parts)).panes}`.text.match(
      /knows no line of|need not be|Back to|see its code|see all of it/g,
    );
  assertEquals(await remarks({}), ["knows no line of"]);
  assertEquals(await remarks({ caveats: [note(undefined, "a")] }), null);
  assertEquals(await remarks({ functions: [block(1, 2)] }), ["need not be"]);
  const places = [mark(1)];
  assertEquals(await remarks({ places, arrows: [arrow(1, "n0", "n1")] }), [
    "Back to",
    "see all of it",
  ]);
  const arrows = [
    arrow(1, "c1", "n0"),
    arrow(2, "n0", "n1", { senders: places }),
  ];
  assertEquals(await remarks({ places, arrows }), ["Back to", "see its code"]);
});

Deno.test("a page has the shared styles before its own", () => {
  const shared = EMBEDDED["pages/theme.css"] + EMBEDDED["pages/page.css"];
  assertEquals(
    /<style>([^]*)<\/style>/.exec(page("", "", "own"))?.[1],
    `${shared}own`,
  );
});

Deno.test("the list of runs shows the start of each in local time", () => {
  const time = nameAfterTime(new Date(2026, 11, 26, 4, 39, 53, 123).getTime());
  const html = runsPage([{ workload: "echo", time, results: undefined }]);
  assertEquals(/<td><a .*?>(.*?)</.exec(html)?.[1], "2026-12-26 04:39:53");
});
