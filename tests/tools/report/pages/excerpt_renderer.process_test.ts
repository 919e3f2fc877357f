/** Excerpts of the source in a report, and the views of selected messages. */
import { assertEquals } from "@std/assert";
import type { SourceMark } from "../../../../lib/tools/diagnosis/story/story.ts";
import { ExcerptRenderer } from "../../../../lib/tools/report/pages/excerpt_renderer.ts";
import { renderMessageViews } from "../../../../lib/tools/report/pages/selection.ts";
import { test } from "../../../support/permissions.ts";
import {
  mark,
  outlined,
  PYTHON,
  sourcesOf,
} from "../../../support/source/sources.ts";
import { arrow } from "../../../support/report/story_parts.ts";

const renderer = () =>
  new ExcerptRenderer(sourcesOf({
    "node.py": outlined("node.py", PYTHON),
    "old.go": outlined("old.go", "\trun()", true),
    "lib.py": "foreign",
    "big.py": "large",
  }));

async function parts(marks: SourceMark[]): Promise<string[]> {
  const { text } = await renderer().render(marks);
  return text.split(/(?=<div|<p )/);
}

test("excerpt: a block's remark follows its last line, and names its lines", async () => {
  assertEquals(await parts([mark(8, { lastLine: 9, tone: "unused" })]), [
    '<figure class="excerpt"><figcaption><b>node.py:8</b> <span class="soft">in second </span></figcaption>',
    '<div class="line " data-line="7"><code style="--indent:0">def second():</code></div>',
    '<div class="line unused" data-line="8"><code style="--indent:4">    d = 8</code></div>',
    '<div class="line unused" data-line="9"><code style="--indent:4">    e = 9</code></div>',
    '<div class="remark unused"><b>Here</b> lines 8 to 9</div>',
    '<div class="line " data-line="10"><code style="--indent:4">    f = 10</code></div></figure>',
  ]);
});

test("excerpt: a file of unknown age gets a warning, unless the run has read the line", async () => {
  assertEquals(await parts([mark(1, { file: "old.go", text: "why" })]), [
    '<figure class="excerpt"><figcaption><b>old.go:1</b> <span class="soft"></span></figcaption>',
    '<p class="doubt">A script started the program. If this file changed after the build, the mark is on the wrong line.</p>',
    '<div class="line blamed" data-line="1"><code style="--indent:2">\trun()</code></div>',
    '<div class="remark blamed"><b>Here</b> why</div></figure>',
  ]);
  assertEquals(
    (await parts([mark(1, { file: "old.go", code: "run()" })])).length,
    3,
  );
});

Deno.test("excerpt: without its file, a place has a reason, and its code unless that is foreign", async () => {
  assertEquals(
    await parts([mark(1, { file: "big.py", code: "a()", name: "f" })]),
    [
      '<figure class="excerpt"><figcaption><b>big.py:1</b> <span class="soft">in f </span></figcaption>',
      '<div class="remark blamed"><b>Here</b> </div>',
      '<div class="line"><code>a()</code></div>',
      '<p class="soft">Gyre quotes no file of more than 1 MB.</p></figure>',
    ],
  );
  assertEquals(
    (await parts([mark(1, { file: "lib.py", code: "a()" })])).join().includes(
      "a()",
    ),
    false,
  );
  assertEquals(await parts([mark(0, { name: "f" })]), [
    '<figure class="excerpt"><figcaption><b>f</b> <span class="soft"></span></figcaption>',
    '<div class="remark blamed"><b>Here</b> </div>',
    '<p class="soft">Gyre knows no line for this place.</p></figure>',
  ]);
});

Deno.test("a selected message shows its times, and why it has no code", async () => {
  const { views, style } = await renderMessageViews(
    [
      arrow(1, "c1", "n0", { atMs: -1 }),
      arrow(2, "lin-kv", "n0", { arrivedMs: 2500 }),
      arrow(3, "n0", "n1", { fate: "lost" }),
      arrow(4, "n0", "n1", { senders: [mark(1, { file: "big.py" })] }),
    ],
    renderer(),
  );
  assertEquals(
    views.map(({ text }) =>
      text.match(/(?<=class="soft">).*?(?=<)/g)?.slice(0, 2)
    ),
    [
      ["sent during the set-up", "c1 is a client of the test, not your code."],
      [
        "sent at 2.000 s, arrived at 2.500 s",
        "lin-kv is a service of the test, not your code.",
      ],
      [
        "sent at 3.000 s, lost",
        "Gyre doesn't know which line sent this message.",
      ],
      ["sent at 4.000 s, never arrived", ""],
    ],
  );
  assertEquals(
    style.split("}")[0],
    '.panes:has([value="1"]:checked) [data-message="1"]{display:grid',
  );
});
