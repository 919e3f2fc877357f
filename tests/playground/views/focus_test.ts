/** The keyboard's focus, when its control is removed or disabled. */
import { assert, assertEquals } from "@std/assert";
import { RenderedPage } from "./rendered_page.ts";

/** Opens a page with two buttons, and focuses the first. */
async function openButtons(): Promise<RenderedPage> {
  const page = new RenderedPage();
  document.body.insertAdjacentHTML(
    "beforeend",
    '<div id="outer"><p id="inner"><button id="first"></button></p><button id="second"></button></div>',
  );
  page.find("#first").focus();
  await page.update();
  return page;
}

/** Returns the id of the focused element, once the page has reacted. */
async function focused(page: RenderedPage): Promise<string> {
  await page.update();
  return document.activeElement!.id;
}

Deno.test("focus: it moves from a removed or hidden element to the nearest one around it", async () => {
  await using page = await openButtons();
  page.find("#first").remove();
  assertEquals(await focused(page), "inner");
  page.find("#inner").hidden = true;
  assertEquals(await focused(page), "outer");
});

Deno.test("focus: a disabled control gets it back once it is enabled", async () => {
  await using page = await openButtons();
  page.find("#first").disabled = true;
  assertEquals(await focused(page), "inner");
  assertEquals(page.attributes("#inner", "tabindex"), ["-1"]);
  page.find("#first").disabled = false;
  assertEquals(await focused(page), "first");
  assertEquals(page.attributes("#inner, #first", "tabindex"), ["", ""]);
});

Deno.test("focus: it is kept even if the browser reports its loss before the removal", async () => {
  await using page = await openButtons();
  page.find("#first").blur();
  page.find("#first").remove();
  assertEquals(await focused(page), "inner");
});

Deno.test("focus: a control that the user has left doesn't take it back", async () => {
  await using page = await openButtons();
  page.find("#first").blur();
  await page.update();
  page.find("#second").remove();
  assertEquals(await focused(page), "");
});

Deno.test("focus: it stays where the user has moved it", async () => {
  await using page = await openButtons();
  page.find("#first").disabled = true;
  await page.update();
  page.find("#second").focus();
  page.find("#first").disabled = false;
  assertEquals(await focused(page), "second");
  page.find("#second").blur();
  await page.update();
  page.find("#second").remove();
  assertEquals(await focused(page), "");
});

Deno.test("focus: it returns to a node from a series of menus", async () => {
  await using page = await RenderedPage.open();
  const node = page.find(".thing.node");
  node.focus();
  for (const name of ["n0", "Cut the line to…", "n0 – n1", "Cut"]) {
    await page.click(name, ".stage");
  }
  assert(document.activeElement === node);
});
