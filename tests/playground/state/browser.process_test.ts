/** Keys, storage, the theme, and unexpected errors. */
import { assertEquals } from "@std/assert";
import { createRun, RAFT_DEMO } from "../../../playground/runs.ts";
import { replaced } from "../../support/replaced.ts";
import { test } from "../../support/permissions.ts";
import { FakeBrowser, FakeElement, importAgain } from "./fake_browser.ts";
import { FakePage, keys, model, trouble } from "./fake_page.ts";

/** Returns whether the page has prevented the key's default action. */
async function press(
  page: FakePage,
  key: string,
  fields = {},
  type = "keydown",
) {
  let isPrevented = false;
  keys.listenToKeys();
  page.listeners.get(type)!({
    key,
    preventDefault: () => isPrevented = true,
    ...fields,
  });
  await page.settle();
  return isPrevented;
}

Deno.test("keys: arrows step, also when held, and with Shift from decision to decision", async () => {
  await using page = await FakePage.at(10, RAFT_DEMO);
  for (const fields of [{ repeat: true }, { shiftKey: true }]) {
    for (const key of ["ArrowRight", "ArrowLeft"]) {
      assertEquals(await press(page, key, fields), true);
    }
  }
  assertEquals(page.takeCalls(), [
    ["step", false],
    ["back", false],
    ["step", true],
    ["back", true],
  ]);
});

Deno.test("keys: Space plays once, and doesn't press the button that has the focus", async () => {
  await using page = await FakePage.at(10);
  const target = new FakeElement("button");
  await press(page, " ", { target, shiftKey: true });
  await press(page, " ", { target, repeat: true });
  assertEquals(model.playing.value, true);
  assertEquals(
    [
      await press(page, " ", { target }, "keyup"),
      await press(page, "Enter", { target }, "keyup"),
      await press(page, " ", { target: new FakeElement("textarea") }, "keyup"),
    ],
    [true, false, false],
  );
});

Deno.test("keys: Space presses an answer that is not chosen yet", async () => {
  await using page = await FakePage.at(10);
  const target = new FakeElement(".guess [aria-pressed=false]");
  target.matches = (selectors) =>
    selectors.includes(target.name) || selectors.startsWith("button");
  assertEquals(
    [
      await press(page, " ", { target }),
      await press(page, " ", { target }, "keyup"),
      model.playing.value,
    ],
    [false, false, false],
  );
});

Deno.test("keys: the browser's shortcuts, and elements that need a key, keep it", async () => {
  await using page = await FakePage.at(10);
  for (
    const [key, fields] of [
      ["a", {}],
      ["ArrowLeft", { altKey: true }],
      ["ArrowLeft", { ctrlKey: true }],
      ["ArrowLeft", { metaKey: true }],
      ["ArrowLeft", { target: new FakeElement("select") }],
      [" ", { target: new FakeElement("textarea") }],
    ] as const
  ) assertEquals(await press(page, key, fields), false);
  assertEquals([page.takeCalls(), model.playing.value], [[], false]);
});

Deno.test("keys: Escape closes the drawer and the menu, and deselects only a message whose menu was open", async () => {
  await using page = new FakePage();
  const message = { kind: "message", m: 1 } as const;
  const node = { kind: "node", id: "n0" } as const;
  for (
    const [selection, hasMenu, after] of [
      [message, true, undefined],
      [message, false, message],
      [node, true, node],
    ] as const
  ) {
    model.select(selection, { opensMenu: hasMenu });
    model.drawer.value = "setup";
    await press(page, "Escape");
    assertEquals(
      [model.selected.value, model.menuOpen.value, model.drawer.value],
      [after, false, undefined],
    );
  }
});

test("storage: data that is missing, corrupt or blocked counts as none", async () => {
  using browser = new FakeBrowser();
  const { store, stored } = await importAgain("storage.ts");
  assertEquals(store("a", [1]), true);
  browser.localStorage.setItem("gyre b", "{");
  assertEquals(["a", "b", "c"].map(stored), [[1], undefined, undefined]);
  browser.localStorage.isBlocked = true;
  assertEquals(store("a", [2]), false);
  assertEquals(stored("a"), undefined);
});

test("storage: the view survives a reload that loses the history's state, but not a new address", async () => {
  using browser = new FakeBrowser();
  const { storeView, storedView, forgetView, isLeaving } = await importAgain(
    "view_storage.ts",
  );
  storeView({ a: 1 });
  storeView({ a: 1 });
  assertEquals([storedView(), browser.history.replacements], [{ a: 1 }, 1]);
  browser.sessionStorage.isBlocked = true;
  browser.navigationType = "reload";
  assertEquals(storedView(), { a: 1 });
  browser.sessionStorage.isBlocked = false;
  browser.history.state = null;
  assertEquals(storedView(), { a: 1 });
  browser.navigationType = "navigate";
  assertEquals([storedView(), isLeaving()], [undefined, false]);
  browser.navigationType = "reload";
  forgetView();
  storeView({ a: 2 });
  assertEquals([storedView(), isLeaving()], [undefined, true]);
});

test("theme: it follows the system until the user chooses one, which a report ignores", async () => {
  using browser = new FakeBrowser();
  const { toggleTheme } = await importAgain("theme.ts");
  const setSystem = (isDark: boolean) =>
    browser.listeners.get("change")!({ matches: isDark });
  const seen = [browser.dataset.theme];
  for (
    const change of [() => setSystem(true), toggleTheme, () => setSystem(true)]
  ) {
    change();
    seen.push(browser.dataset.theme);
  }
  assertEquals(seen, ["light", "dark", "light", "light"]);
  browser.media.add("(prefers-color-scheme: dark)");
  assertEquals((await importAgain("theme.ts")).theme.value, "light");
  browser.location.protocol = "about:";
  assertEquals((await importAgain("theme.ts")).theme.value, "dark");
});

Deno.test("trouble: unhandled errors and rejections become a notice, but not warnings", async () => {
  await using page = new FakePage();
  using _listeners = replaced<object>(globalThis, {
    addEventListener: page.listeners.set.bind(page.listeners),
  });
  trouble.reportUnhandledErrors();
  const texts = ([
    ["error", {}],
    ["error", { error: "A" }],
    ["unhandledrejection", {
      reason: "B",
    }],
  ] as const).map(([type, event]) => {
    page.listeners.get(type)!(event);
    return model.notice.value?.text;
  });
  const start = "Something in this page failed. A newer browser may help.";
  assertEquals(texts, [undefined, `${start} (A)`, `${start} (B)`]);
});

test("worker: it says that it is alive, and answers each call with its result or its error", async () => {
  const url = new URL("../../../playground/worker/worker.ts", import.meta.url);
  const worker = new Worker(url, { type: "module" });
  using _worker = { [Symbol.dispose]: () => worker.terminate() };
  const nextReply = () =>
    new Promise((resolve, reject) => {
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = reject;
    });
  const call = (id: number, name: string, ...args: unknown[]) => {
    worker.postMessage({ id, name, args });
    return nextReply();
  };
  assertEquals(await nextReply(), { alive: true });
  assertEquals(await call(1, "step"), {
    id: 1,
    error: { message: "Cannot continue: call 'load' first" },
  });
  const run = createRun("echo");
  assertEquals(await call(2, "extended", run, 1), { id: 2, result: run });
});
