/** The run that the editor's buttons start. */
import { assertEquals } from "@std/assert";
import { lostRpc } from "../../../playground/lessons/lost_rpc.ts";
import {
  failWith,
  files,
  lessons,
  model,
  OWN,
  repetitions,
  run,
} from "../state/fake_page.ts";
import { RenderedPage } from "./rendered_page.ts";

const DROP = { kind: "drop", message: 1, atMs: 50 } as const;
const LEFT_OUT = [{ kind: "drop", type: "echo", src: "c1", dest: "n0" }];

/** Opens the editor with a run of the user's code, in which a message was dropped. */
async function openWithDrop(): Promise<RenderedPage> {
  const page = await RenderedPage.open({ run: OWN });
  model.interventions.value = [DROP];
  await page.click("Code", ".top");
  files.edit(OWN.source!);
  return page;
}

async function test(page: RenderedPage, comment: string) {
  files.edit(`${OWN.source}${comment}`);
  await page.click("Test");
  run.pause();
  return model.interventions.value;
}

Deno.test("run code: a lesson without clients gets one for a test, or once its code is edited", async () => {
  await using page = await RenderedPage.open();
  const press = async (button: string) => {
    await lessons.beginLesson(lostRpc);
    lessons.showLesson(undefined);
    model.tab.value = "code";
    if (button === "Edit") files.edit(`${lostRpc.run.source}// edited`);
    await page.update();
    await page.click(button === "Test" ? "Test" : "Run");
    const { operations, clients } = page.takeLoaded().options;
    return [operations, clients];
  };
  assertEquals(
    [await press("Run"), await press("Test"), await press("Edit")],
    [[0, undefined], [150, 1], [150, 1]],
  );
});

Deno.test("run code: the same code keeps its changes as they are, also in the time by which its run was extended", async () => {
  await using page = await openWithDrop();
  model.recipe.value = {
    ...OWN,
    options: { ...OWN.options, durationMs: 60_000 },
  };
  assertEquals(await test(page, ""), [DROP]);
  assertEquals(model.recipe.value.options.durationMs, 60_000);
  assertEquals(page.takeCalls("repeated"), []);
});

Deno.test("run code: each version of the code gets the original changes, even after one that lacked their message or failed", async () => {
  await using page = await openWithDrop();
  const { repeated } = page.session;
  const moved = [{ ...DROP, message: 2 }];
  assertEquals(await test(page, "// 1"), moved);
  page.session.repeated = () => ({ interventions: [], leftOut: LEFT_OUT });
  assertEquals(
    [await test(page, "// 2"), repetitions.repetition.value?.leftOut],
    [[], LEFT_OUT],
  );
  page.session.repeated = failWith({ message: "Oops" });
  assertEquals(await test(page, "// 3"), [DROP]);
  page.session.repeated = repeated;
  assertEquals(
    [await test(page, "// 4"), repetitions.repetition.value?.leftOut],
    [moved, []],
  );
});

Deno.test("run code: an open lesson doesn't keep the changes, because it repeats its action", async () => {
  await using page = await RenderedPage.open();
  await lessons.beginLesson(lostRpc);
  model.interventions.value = [DROP];
  model.tab.value = "code";
  await page.update();
  await page.click("Run");
  assertEquals(model.interventions.value, []);
});

Deno.test("run code: Test plays at full speed, with the run's choice of operations, and without an extension that no change needs", async () => {
  await using page = await RenderedPage.open({
    run: { ...OWN, leavesOut: true },
  });
  model.recipe.value = {
    ...OWN,
    options: { ...OWN.options, durationMs: 60_000 },
  };
  await page.click("Code", ".top");
  await page.click("Test");
  const { options, leavesOut } = page.takeLoaded();
  assertEquals(
    [options.durationMs, leavesOut, model.speed.value],
    [20_000, true, Infinity],
  );
});
