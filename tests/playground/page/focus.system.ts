/** The keyboard's focus, when the control that has it is removed or disabled. */
import { assertEquals } from "@std/assert";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import type { Locator } from "npm:playwright-core@1.66.1";
import { leak } from "../../../playground/lessons/leak.ts";
import { inPage } from "../in_page.ts";
import type { Playground } from "../playground.ts";

/** Waits until an element, or something inside it, has the focus. */
function focusIn(element: Locator): Promise<void> {
  return element.and(element.page().locator(":focus-within")).waitFor();
}

/** Presses Enter on a button, once it is enabled. */
async function press(button: Locator): Promise<void> {
  await button.and(button.page().locator(":enabled")).press("Enter");
}

/** The button in the bar at the bottom. */
function playerButton({ page }: Playground, name: string): Locator {
  return page.locator(".player").getByRole("button", { name, exact: true });
}

inPage("the focus stays in the changes after Undo", async (playground) => {
  await playground.goTo(1600);
  for (const id of ["n1", "n2", "n3"]) await playground.change(id, "Crash");
  const section = playground.page.getByRole("region", { name: "Changes" });

  await press(playground.button("Undo the last"));
  await playground.done(2);
  await focusIn(playground.button("Undo the last"));

  await press(playground.button(/^Remove: /).last());
  await playground.done(1);
  await focusIn(section);

  await press(playground.button("Undo all"));
  await playground.done(0);
  await focusIn(section);
  await playground.page.keyboard.press("Tab");
  await focusIn(playground.button("Bring them back"));
});

inPage("the focus returns to a node after a cut", async (playground) => {
  const menu = playground.page.getByRole("dialog");
  await playground.goTo(1600);
  await press(playground.node("n1"));
  await press(playground.button("Cut the line to…"));
  await playground.button("Cut the line to…").waitFor({ state: "detached" });
  await focusIn(menu);
  await press(menu.getByRole("button").first());
  await press(menu.getByRole("button", { name: /^Cut/ }).first());
  await playground.changes().first().waitFor();
  await focusIn(playground.node("n1"));

  await press(playground.node("n2"));
  await press(playground.button("Cut off"));
  await playground.changes().nth(1).waitFor();
  await focusIn(playground.node("n2"));
});

inPage("the focus stays near each Play button", async (playground) => {
  const { page } = playground;
  await playground.goTo(1600);
  await playground.change("n0", "Crash");
  const story = page.locator(".story");
  await press(story.getByRole("button", { name: "Play" }));
  await playerButton(playground, "Pause").waitFor();
  await focusIn(story);

  await press(playerButton(playground, "Pause"));
  await press(playerButton(playground, "Play"));
  await focusIn(playerButton(playground, "Pause"));

  await playground.openLesson(leak.title);
  const lesson = page.locator(".lesson");
  await press(lesson.locator(".guess button").first());
  await press(lesson.getByRole("button", { name: "Play" }));
  await playerButton(playground, "Pause").waitFor();
  await focusIn(lesson);
});

inPage("Space chooses an answer, and then plays", async (playground) => {
  const { page } = playground;
  await playground.openLesson(leak.title);
  await focusIn(page.locator(".lesson"));
  const answer = page.locator(".guess button").nth(1);
  await answer.press("Space");
  await answer.and(page.locator("[aria-pressed=true]")).waitFor();
  assertEquals(await playerButton(playground, "Play").count(), 1);
  await page.keyboard.press("Space");
  await playerButton(playground, "Pause").waitFor();
});
