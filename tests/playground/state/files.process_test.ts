/** The user's files, and the settings with which they run. */
import { assertEquals } from "@std/assert";
import { shortHash } from "../../../playground/hash.ts";
import { retries } from "../../../playground/lessons/retries.ts";
import { createRun } from "../../../playground/runs.ts";
import { exampleOf } from "../../../playground/views/examples.ts";
import { replaced } from "../../support/replaced.ts";
import { test } from "../../support/permissions.ts";
import { importAgain } from "./fake_browser.ts";
import { FakePage, files, model, ownSettings } from "./fake_page.ts";

const { edit, file, fileFor, openFile, openSource } = files;
const stored = (page: FakePage) =>
  JSON.parse(page.localStorage.getItem("gyre files") ?? "{}");
const sample = (id: string, code = id) => ({
  id,
  name: `File ${id}`,
  workload: "echo",
  code,
});
const runCode = (source: string) =>
  model.recipe.value = createRun("echo", { source });

Deno.test("files: an edit is stored at once, in the format of earlier releases", async () => {
  await using page = new FakePage();
  openFile(fileFor("lin-kv-proxy"));
  assertEquals(
    [edit(exampleOf("lin-kv")), files.isOwn.value, stored(page)],
    ["own lin-kv", false, {}],
  );
  assertEquals([edit("a"), files.isOwn.value], ["own lin-kv", true]);
  assertEquals(
    page.localStorage.getItem("gyre files"),
    '{"own lin-kv":{"id":"own lin-kv","name":"My lin-kv node","workload":"lin-kv-proxy","code":"a"}}',
  );
  assertEquals(
    [
      fileFor("lin-kv").code,
      files.isStored("own lin-kv"),
      files.isStored("own echo"),
    ],
    ["a", true, false],
  );
});

test("files: the page starts with the file that was edited last, or else the example for echo", async () => {
  await using page = new FakePage();
  assertEquals((await importAgain("files.ts")).file.value.id, "own echo");
  page.localStorage.setItem(
    "gyre files",
    JSON.stringify({ a: sample("a"), b: sample("b") }),
  );
  assertEquals((await importAgain("files.ts")).file.value, sample("b"));
});

Deno.test("files: the code of a link or a lesson never changes, so an edit makes a copy", async () => {
  await using page = new FakePage();
  let nowMs = 0;
  using _date = replaced(Date, { now: () => ++nowMs });
  for (const code of ["first", "second"]) {
    openSource("linked", "kafka");
    assertEquals(file.value, {
      id: `link ${shortHash("linked")}`,
      name: "From a link: kafka",
      workload: "kafka",
      code: "linked",
    });
    edit(code);
  }
  openSource(retries.run.source!, "g-counter");
  assertEquals(
    [file.value.id, file.value.name],
    ["lesson retries", "Lesson 6"],
  );
  assertEquals(edit("third"), "copy 3");
  assertEquals(Object.values(stored(page)), [
    {
      id: "copy 1",
      name: "My copy of kafka",
      workload: "kafka",
      code: "first",
    },
    {
      id: "copy 2",
      name: "My copy of kafka (2)",
      workload: "kafka",
      code: "second",
    },
    {
      id: "copy 3",
      name: "My copy of Lesson 6",
      workload: "g-counter",
      code: "third",
      lesson: "retries",
    },
  ]);
  openSource("second", "kafka");
  assertEquals(file.value.id, "copy 2");
  files.reopenFile("lesson retries");
  files.reopenFile("unknown");
  assertEquals(file.value.code, retries.run.source);
});

Deno.test("files: a lesson's better code has the first code to compare with", async () => {
  await using _page = new FakePage();
  openSource(retries.better!, "g-counter");
  assertEquals(file.value, {
    id: "better retries",
    name: "Lesson 6, better",
    workload: "g-counter",
    code: retries.better!,
    before: retries.run.source!,
    lesson: "retries",
  });
});

Deno.test("files: an edit doesn't overwrite that of another tab, and neither does a new name", async () => {
  await using page = new FakePage();
  openFile(sample("a"));
  edit("mine");
  page.storeElsewhere("gyre files", { a: sample("a", "theirs") });
  const copy = edit("mine, again");
  assertEquals(
    [stored(page).a.code, stored(page)[copy].code],
    ["theirs", "mine, again"],
  );
  assertEquals(
    model.notice.value?.text,
    "Another tab has changed “File a”, too. Your version is now a copy.",
  );
  page.storeElsewhere("gyre files", { [copy]: sample(copy, "newer") });
  files.rename("Mine");
  assertEquals(stored(page)[copy], { ...sample(copy, "newer"), name: "Mine" });
});

Deno.test("files: the 60 that were edited last are kept", async () => {
  await using page = new FakePage();
  const ids = Array.from({ length: 60 }, (_, i) => `f${i}`);
  page.storeElsewhere(
    "gyre files",
    Object.fromEntries(ids.map((id) => [id, sample(id)])),
  );
  for (const id of ["f0", "new"]) {
    openFile(sample(id));
    edit("changed");
  }
  assertEquals(Object.keys(stored(page)), [...ids.slice(2), "f0", "new"]);
});

Deno.test("files: a name must be neither empty nor taken, and deleting opens the file before", async () => {
  await using page = new FakePage();
  page.storeElsewhere("gyre files", {
    a: sample("a"),
    b: sample("b"),
    c: sample("c"),
  });
  openFile(sample("c", "outdated"));
  assertEquals(file.value.code, "c");
  for (const name of [" New ", " ", "File a"]) files.rename(name);
  assertEquals(stored(page).c.name, "New");
  const opened = [1, 2, 3].map(() => {
    files.remove();
    return file.value.id;
  });
  assertEquals([opened, stored(page)], [["b", "a", "own echo"], {}]);
});

Deno.test("files: a new file has the example, and doesn't replace the user's first one", async () => {
  await using _page = new FakePage();
  assertEquals(files.newFile("echo"), fileFor("echo"));
  edit("mine");
  const { id, name, code } = files.newFile("echo");
  assertEquals(
    [id.split(" ")[0], name, code],
    ["copy", "My echo node (2)", exampleOf("echo")],
  );
});

Deno.test("files: a file remembers another workload, but not another variant of its own", async () => {
  await using page = new FakePage();
  files.openForWorkload(sample("a"), "echo-proxy");
  assertEquals([file.value, stored(page)], [sample("a"), {}]);
  files.openForWorkload(sample("a"), "kafka");
  assertEquals(stored(page), { a: { ...sample("a"), workload: "kafka" } });
});

Deno.test("files: the page knows whether the code in the editor runs, and what to call the code that does", async () => {
  await using _page = new FakePage();
  const { runState, describeSource } = files;
  assertEquals(runState.value, "not running");
  openSource("old", "echo");
  runCode("old");
  assertEquals(
    [runState.value, describeSource("old")],
    ["running", "From a link: echo"],
  );
  edit("new");
  assertEquals(
    [runState.value, describeSource("gone")],
    ["changed", "My copy of echo, before your changes"],
  );
  openFile(fileFor("echo"));
  edit("own");
  assertEquals(runState.value, "not running");
  assertEquals(["gone", exampleOf("echo")].map(describeSource), [
    "your code, before the last changes",
    "the example for echo",
  ]);
});

Deno.test("settings: the user's code runs as it last did, despite other workloads and closed lessons in between", async () => {
  await using _page = new FakePage();
  const { settingsFor } = ownSettings;
  const show = (run: typeof retries.run) =>
    model.settings.value = model.recipe.value = run;
  const own = show(createRun("g-counter", { seed: 5, source: "mine" }));
  const library = show(createRun("g-counter", { seed: 6 }));
  assertEquals(settingsFor("g-counter", undefined), library);
  show(createRun("echo"));
  assertEquals(
    [settingsFor("g-counter", undefined), settingsFor("g-set", undefined)],
    [own, undefined],
  );
  show(retries.run);
  assertEquals(
    [settingsFor("g-counter", undefined), settingsFor("g-counter", "retries")],
    [own, retries.run],
  );
  model.lesson.value = retries;
  assertEquals(settingsFor("g-counter", undefined), retries.run);
});

const unsavedCode = () => files.unsavedFiles.value.map(({ code }) => code);

/** Returns whether the browser would ask before it closes the page. */
function asksBeforeLeaving(): boolean {
  return !dispatchEvent(new Event("beforeunload", { cancelable: true }));
}

Deno.test("files: an edit that the browser refuses is unsaved, until any later edit is stored", async () => {
  await using page = new FakePage();
  openFile(sample("a"));
  edit("saved");
  openFile(sample("b"));
  page.localStorage.isBlocked = true;
  edit("refused");
  assertEquals([unsavedCode(), asksBeforeLeaving()], [["refused"], true]);
  page.localStorage.isBlocked = false;
  openFile(sample("a"));
  edit("saved again");
  assertEquals([unsavedCode(), asksBeforeLeaving()], [[], false]);
  assertEquals(stored(page).b.code, "refused");
});

Deno.test("files: another tab replaces no unsaved code, and its own work is kept too", async () => {
  await using page = new FakePage();
  page.localStorage.isBlocked = true;
  for (const id of ["a", "b", "c"]) {
    openFile(sample(id));
    edit(`my ${id}`);
  }
  page.localStorage.isBlocked = false;
  page.storeElsewhere("gyre files", {
    b: sample("b", "their b"),
    c: sample("c", "their c"),
  });
  assertEquals(unsavedCode(), ["my a", "my b", "my c"]);
  assertEquals(files.unsavedFiles.value[0]!.id, "a");
  edit("my c, edited");
  assertEquals(
    Object.values<{ code: string }>(stored(page)).map(({ code }) => code),
    ["their b", "their c", "my a", "my b", "my c, edited"],
  );
});
