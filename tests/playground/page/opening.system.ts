/** Building, serving and opening the playground. */
import { fileURLToPath } from "node:url";
import { assert, assertEquals } from "@std/assert";
import { encodeLink } from "../../../lib/testing/sim/link.ts";
import { createRun } from "../../../playground/runs.ts";
import { outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { html, inAnyPage, inPage } from "../in_page.ts";

Deno.test("its style sheet is minified, without comments", () => {
  const style = /<style[^>]*>([^]*?)<\/style>/.exec(html)![1]!;
  assert(style.includes(":root{"));
  assert(!style.includes("/*") && !style.includes("\n"));
});

const TASK: [string, ...string[]] = [
  Deno.execPath(),
  "run",
  "-A",
  fileURLToPath(new URL("main.ts", root)),
  "playground",
];

Deno.test("deno task playground: --help, and wrong options, which exit with 2", async () => {
  const { code, stdout } = await outcome([...TASK, "--help"]);
  assertEquals(code, 0);
  for (const option of ["--build", "--output", "--port"]) {
    assert(stdout.includes(option), option);
  }
  for (
    const [args, said] of [
      [["--port", "65536"], "--port"],
      [["--build", "--port", "1"], "nothing is served"],
      [["--output", ""], "has an empty value"],
      [["--open"], "--open"],
    ] as const
  ) {
    const { code, stderr } = await outcome([...TASK, ...args]);
    assertEquals(code, 2, stderr);
    assert(stderr.includes(said), stderr);
  }
});

Deno.test("deno task playground serves the file that it writes, on this machine only", async () => {
  const output = Deno.makeTempFileSync({ suffix: ".html" });
  const [program, ...args] = TASK;
  const child = new Deno.Command(program, {
    args: [...args, "--port", "0", "--output", output],
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "piped",
  }).spawn();
  let said = "";
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    said += text;
    if (said.includes("http:")) break;
  }
  const url = /http:\/\/127\.0\.0\.1:\d+\//.exec(said)![0];
  const page = await (await fetch(url)).text();
  assertEquals(page, Deno.readTextFileSync(output));
  assertEquals(page, html);
  const other = await fetch(`${url}other`);
  assertEquals(other.status, 404);
  await other.body!.cancel();
  child.kill();
  await child.status;
  Deno.removeSync(output);
});

inPage(
  "opened from a file it plays by itself, and asks nobody for anything",
  async (playground) => {
    const { page } = playground;
    await page.getByText("so it leaks").waitFor();
    await playground.button("Pause").waitFor();
    const clock = page.locator(".clock");
    await clock.filter({ hasText: /step [1-9]\d/ }).waitFor();
    assertEquals(await page.getByText("It needs JavaScript").count(), 0);
  },
  { hash: "", reducedMotion: "no-preference" },
);

inPage("with reduced motion, nothing moves before Play", async (playground) => {
  await playground.button("Play").waitFor();
  await playground.button("Watch Raft elect a leader").click();
  await playground.page.getByText("Five nodes elect a leader.").waitFor();
  await playground.button("Play").waitFor();
  assertEquals(await playground.event(), 0);
}, { hash: "" });

inAnyPage(
  "where its script can't begin, the page says what it needs",
  { html: html.replace(' id="main-code">', (id) => `${id}no script `) },
  (page) => page.getByText("It needs JavaScript").waitFor(),
);

inAnyPage(
  "a browser without OffscreenCanvas is told so",
  {
    html,
    lacks:
      "delete HTMLCanvasElement.prototype.transferControlToOffscreen; delete globalThis.OffscreenCanvas;",
  },
  (page) => page.getByText(/failed.*transferControlToOffscreen/).waitFor(),
);

inAnyPage(
  "a browser that refuses workers is told so",
  {
    html,
    lacks: "Worker = class { constructor() { throw new Error('refused'); } };",
  },
  (page) => page.getByText(/failed.*refused/).waitFor(),
);

inAnyPage(
  "a painter that fails is spoken of",
  {
    html: html.replace(
      ' id="painter-code">',
      (id) => `${id}throw new Error("no paint");`,
    ),
  },
  (page) => page.getByText(/can't be painted.*no paint/).waitFor(),
);

inPage(
  "another link in the address is another run, which plays",
  async ({ page }) => {
    const link = await encodeLink(createRun("broadcast", { nodes: 3 }));
    await page.evaluate(`location.hash = "${link}"`);
    await page.getByRole("button", { name: /^n4, / }).waitFor({
      state: "detached",
    });
    await page.getByRole("button", { name: "Pause", exact: true }).waitFor();
  },
  { reducedMotion: "no-preference" },
);
