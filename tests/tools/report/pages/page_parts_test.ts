/** The whole HTML of a selected message, of a stored run's row, and of a list of files. */
import { assertEquals } from "@std/assert";
import { folded } from "../../../../lib/tools/report/pages/first_screen.ts";
import {
  filesPage,
  runsPage,
} from "../../../../lib/tools/report/pages/runs_page.ts";
import { renderMessageViews } from "../../../../lib/tools/report/pages/selection.ts";
import { testOn } from "../../../support/report/test_on.ts";

const excerpts = {
  render: (senders: string[]) => Promise.resolve(`${senders}`),
};

const viewsOf = (...arrows: object[]) =>
  renderMessageViews(
    arrows.map((facts, m) => ({
      m,
      src: "n0",
      dest: "n1",
      body: "<a>",
      atMs: 0,
      senders: [],
      ...facts,
    })) as never,
    excerpts as never,
  );

Deno.test("selection: each message has a view with its body and its code, which its own rule shows", async () => {
  const { views, style } = await viewsOf({ senders: ["a.py"] }, {});
  assertEquals(
    views[0]?.text,
    `<div class="view" data-message="0"><p><b>n0 → n1</b> <span class="soft">sent at 0.000 s, never arrived</span></p>
<pre>&lt;a></pre>
<p class="soft"></p>
a.py</div>`,
  );
  assertEquals(
    style,
    [0, 1].map((m) =>
      `.panes:has([value="${m}"]:checked) [data-message="${m}"]{display:grid}`
    ).join(""),
  );
});

Deno.test("selection: a view says when its message travelled, and why it has no code", async () => {
  const { views } = await viewsOf(
    { atMs: -1, src: "c1" },
    { arrivedMs: 2, src: "lin-kv" },
    { fate: "lost" },
  );
  const remarks = views.map(({ text }) =>
    [...text.matchAll(/class="soft">([^<]*)/g)].map(([, words]) =>
      words?.replace(/&#?\w+;/, "'")
    )
  );
  assertEquals(remarks, [
    ["sent during the set-up", "c1 is a client of the test, not your code."],
    [
      "sent at 0.000 s, arrived at 0.002 s",
      "lin-kv is a service of the test, not your code.",
    ],
    [
      "sent at 0.000 s, lost",
      "Gyre doesn't know which line sent this message.",
    ],
  ]);
});

const mainOf = (html: string) =>
  /<main class="card wide">(.*)<\/main>/s.exec(html)?.[1];

Deno.test("the list of runs has a column for each figure, and marks a limit that is certainly missed", () => {
  const { summary } = testOn(["1"], [{ f: "echo", value: 1, result: 1 }]);
  const limits = [
    { figure: "messagesPerOperation", met: false },
    { figure: "medianLatencyMs", met: false, doubtful: true },
    { figure: "maximumLatencyMs", met: true },
  ];
  const results = {
    ...summary,
    limits,
    command: "typed",
    text: ["headline"],
    kind: "test",
    program: "a",
  };
  const html = runsPage([
    { workload: "a b", time: "then", results: results as never },
    { workload: "echo", time: "now", results: { kind: "test" } as never },
  ]);
  const rows = mainOf(html)!.split("\n").slice(0, 3).map((row) =>
    [...row.matchAll(/<t[dh]\b([^>]*)>(.*?)<\/t[dh]>/g)].map((
      [, attributes, text],
    ) => `${attributes?.includes("invalid") ? "!" : ""}${text}`).join("|")
  );
  assertEquals(rows, [
    "started|program|kind|test|verdict|operations|messages per operation|median stable latency|maximum stable latency|seed|",
    '<a href="/a%20b/then/">then</a>|a|test|1 a b|passed|1|!0.0|||4711|<a href="/a%20b/then/?files">files</a>',
    '<a href="/echo/now/">now</a>|||echo|damaged results.json||||||<a href="/echo/now/?files">files</a>',
  ]);
  assertEquals(html.match(/(?<=<td[^>]* title=")[^"]+/g), [
    "typed",
    "headline",
  ]);
});

Deno.test("a list of files links to each, with encoded names", () => {
  const html = filesPage("/a b/", ["c#", "d/"]);
  assertEquals(
    mainOf(html),
    '<ul><li><a href="/a%20b/c%23">c#</a></li>\n<li><a href="/a%20b/d/">d/</a></li>\n</ul>',
  );
  assertEquals(/<h1 class="soft">(.*)<\/h1>/.exec(html)?.[1], "/a b/");
});

Deno.test("a folded text that is empty says so", () =>
  assertEquals(
    folded("Log", "").text,
    '<details><summary>Log</summary><pre tabindex="0">empty</pre></details>',
  ));
