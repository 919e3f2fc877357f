import { assertEquals, assertStrictEquals } from "@std/assert";
import { replaced } from "../../support/replaced.ts";

const printed: string[] = [];

/** Loads a copy of the module, which keeps the `console.error` that it finds. */
async function load() {
  using _error = replaced(console, {
    error: (...data) => printed.push(data.join(" ")),
  });
  return await import("../../../lib/core/stdio/console.ts?recorded");
}

async function printedBy(use: () => void) {
  const restore = (await load()).consoleToStderr();
  try {
    use();
  } finally {
    restore();
  }
  return printed.splice(0);
}

Deno.test("console: all methods that print go to stderr, until they are restored", async () => {
  const names = [
    "log",
    "info",
    "debug",
    "dir",
    "dirxml",
    "table",
    "group",
    "groupCollapsed",
  ] as const;
  const { log } = console;
  assertEquals(
    await printedBy(() => names.forEach((name) => console[name](name))),
    [...names],
  );
  assertStrictEquals(console.log, log);
});

Deno.test("console: a method that the program has replaced stays", async () => {
  await load();
  using _log = replaced(console, { log: () => printed.push("own") });
  assertEquals(await printedBy(() => console.log("a")), ["own"]);
});

Deno.test("console: each label has its own counter", async () => {
  const lines = await printedBy(() => {
    console.count();
    console.count("a");
    console.count();
    console.countReset();
    console.count();
  });
  assertEquals(lines, ["default: 1", "a: 1", "default: 2", "default: 1"]);
});

Deno.test("console: a timer runs from time to timeEnd", async () => {
  const lines = await printedBy(() => {
    let now = 10;
    using _clock = replaced(performance, { now: () => now++ });
    console.time();
    console.timeLog(undefined, "data");
    console.timeEnd();
    console.timeEnd();
  });
  assertEquals(lines, [
    "default: 1.000 ms data",
    "default: 2.000 ms",
    "default: no such timer",
  ]);
});
