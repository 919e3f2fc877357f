/** The start page, and what the page says about a run that leaks. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { leak } from "../../../playground/lessons/leak.ts";
import { RAFT_DEMO } from "../../../playground/runs.ts";
import { sampleNodes } from "../sample_frames.ts";
import { lessons, model } from "../state/fake_page.ts";
import { RenderedPage } from "./rendered_page.ts";

const LEAKING = sampleNodes({ pending: 26 }, { pending: 10 }, { pending: 10 });
const LEAK = { nodes: ["n0"], isCertain: true, said: "n0 leaks" };

function openStartPage(): Promise<RenderedPage> {
  const frame = { nodes: LEAKING, leak: LEAK };
  return RenderedPage.open({ run: leak.run, frame });
}

Deno.test("start page: it explains the reaper until the user changes the run", async () => {
  await using page = await openStartPage();
  assertEquals(
    page.text(".story"),
    "Three nodes ask a server that doesn’t exist. n1 and n2 reap their callbacks after 1.5 s. n0 waits an hour, so it leaks: see [lesson 2]. [Take the first lesson] · [Watch Raft elect a leader]",
  );
  assertStringIncludes(page.text(".about"), "reaper removes the callback");
  model.interventions.value = [{ kind: "crash", node: "n0", atMs: 1 }];
  await page.update();
  assert(!page.text(".story").includes("leaks"));
});

Deno.test("start page: it leads to the lesson on leaks, and offers that only once", async () => {
  await using page = await openStartPage();
  lessons.lessonsDone.value = new Set(["lost-rpc"]);
  await page.update();
  assertStringIncludes(
    page.text(".story"),
    "[lesson 2]. [Watch",
  );
  await page.click("lesson 2");
  assertEquals(model.lesson.value, leak);
});

Deno.test("start page: it leads to the Raft demo, which plays slowly, and Back returns", async () => {
  await using page = await openStartPage();
  model.speed.value = leak.speed;
  const entries = page.history.length;
  await page.click("Watch Raft elect a leader");
  assertEquals(model.recipe.value, RAFT_DEMO);
  assert(model.speed.value < leak.speed);
  assertEquals(model.playing.value, false, "the user prefers reduced motion");
  assertEquals(page.history.length, entries + 1);
  assertStringIncludes(page.text(".about"), "These five use Raft");
});

Deno.test("start page: a new run has requests, although the start page has none", async () => {
  await using page = await openStartPage();
  await page.click("New run");
  await page.fire("form.setup", "submit");
  assertEquals(model.recipe.value.options, RAFT_DEMO.options);
});

Deno.test("result: a leak is never a pass, and its lesson names it only once it is done", async () => {
  await using page = await openStartPage();
  assertEquals(page.text(".result.broken > p"), "✗ n0 leaks.");
  lessons.showLesson(leak);
  await page.update();
  assertEquals(
    page.text(".result.warning > p"),
    "! Something is going wrong. The lesson shows what it is.",
  );
  assertEquals(page.lines(".about"), []);
  lessons.doneMs.value = 1;
  await page.show({ ended: true });
  assertEquals(page.text(".result.broken > p"), "✗ n0 leaks.");
  assertEquals(page.lines(".verdicts .broken"), ["✗leaks: n0 leaks"]);
});

Deno.test("result: a run without a verdict has a warning, not a pass", async () => {
  await using page = await RenderedPage.open({
    frame: { ended: true, doubt: "unclear" },
  });
  assertEquals(page.text(".result.warning > p"), "! No verdict: unclear.");
  await page.show({ leak: { ...LEAK, isCertain: false, said: "A pile" } });
  assertEquals(page.text(".result.warning > p"), "! A pile.");
  assertEquals(page.lines(".verdicts .unknown"), [
    "?leaks: A pile: not decided at this time",
  ]);
});

Deno.test("network: the box of a receiver says if it doesn't exist", async () => {
  await using page = await RenderedPage.open({
    frame: { services: ["lin-kv", "nobody"], unknownIds: ["nobody"] },
  });
  assertEquals(page.lines(".service"), ["lin-kv", "nobody | (doesn’t exist)"]);
});
