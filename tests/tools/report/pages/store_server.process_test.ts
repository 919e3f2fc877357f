/** The way of a store's files to a browser. */
import { rmSync, writeFileSync } from "node:fs";
import { join, parse } from "node:path";
import { assertEquals } from "@std/assert";
import { RUNNING_FILE } from "../../../../lib/tools/report/store/running.ts";
import { createStore } from "../../../../lib/tools/report/store/store.ts";
import { folderWith } from "../../../support/languages/fakes.ts";
import { test } from "../../../support/permissions.ts";
import { served } from "../../../support/report/served.ts";

const TIME = "20261226T043953.123Z";

test("the server sends a run's report, its files by their types, and lists of them", () => {
  const run = `/echo/${TIME}`;
  const store = folderWith({
    [`.${run}/index.html`]: "report",
    [`.${run}/a b.json`]: "{}",
    [`.${run}/node-logs/n0.log`]: "log",
  });
  const get = (url: string) => {
    const { status, type, body } = served(store, url);
    return { status, type, body };
  };
  assertEquals(get(run), {
    status: 200,
    type: "text/html; charset=utf-8",
    body: "report",
  });
  assertEquals(get(`${run}/a%20b.json`), {
    status: 200,
    type: "application/json",
    body: "{}",
  });
  assertEquals(
    (get(`${run}/node-logs/n0.log`)).type,
    "text/plain; charset=utf-8",
  );
  const links = (url: string) =>
    (get(url)).body.match(/(?<=<a href=").*?(?=")/g);
  assertEquals(links(`${run}?files`), [
    `${run}/a%20b.json`,
    `${run}/index.html`,
    `${run}/node-logs/`,
  ]);
  assertEquals(links("/echo"), [`${run}/`]);
  assertEquals(links("/"), [`${run}/`, `${run}/?files`]);
});

test("the server refuses other names of the host, and files outside the store", () => {
  const folder = folderWith({ "store/a.txt": "a", "store-old/a.txt": "a" });
  const status = (url: string, host?: string) =>
    served(join(folder, "store"), url, host).status;
  assertEquals(status("/a.txt", "127.0.0.1"), 200);
  assertEquals(status("/a.txt", "localhost.example"), 403);
  for (const url of ["/../store-old/a.txt", "/b.txt", "/%"]) {
    assertEquals(status(url), 404, url);
  }
});

/** Returns a column of the list. */
function columnOf(store: string, index: number): (string | undefined)[] {
  return served(store, "/").body.split("<tr>").slice(2).map((row) =>
    [...row.matchAll(/<td[^>]*>(.*?)<\/td>/g)][index]?.[1]
  );
}

test("a served report links to the list at the end of its header, and other files stay as they are", () => {
  const report = '</header><header class="top">é</header><header></header>';
  const store = folderWith({
    [`echo/${TIME}/index.html`]: report,
    "a.log": report,
    "b.html": "<header></header>",
  });
  const { body } = served(store, `/echo/${TIME}`, "localhost:1");
  assertEquals(
    body.replace(/ style=".*?"|<script>[^]*<\/script>/g, ""),
    report.replace("é", 'é<a href="/" data-host="localhost:1">All runs</a>'),
  );
  assertEquals(served(store, "/a.log").body, report);
  assertEquals(served(store, "/b.html").body, "<header></header>");
});

test("the list names the folder of a program whose path is only dots", () => {
  const programs = [".", "./", "..", "./a", ".a", "../".repeat(99)];
  const files = programs.map((program, i) => [
    `outer/inner/store/echo/20260101T00000${9 - i}Z/results.json`,
    JSON.stringify({ kind: "leaks", verdict: "leak", text: [], program }),
  ]);
  const folder = folderWith(Object.fromEntries(files));
  assertEquals(
    columnOf(join(folder, "outer/inner/store"), 1),
    ["inner", "inner", "outer", "./a", ".a", parse(folder).root],
  );
});

test("the list tells a running test from a stopped one, and damaged results from missing ones", () => {
  const parent = folderWith();
  const { directory } = createStore("echo", parent);
  const verdict = () => columnOf(join(parent, "store"), 4)[0];
  assertEquals(verdict(), "running");
  const noProcess = { pid: 2 ** 31 - 1 };
  writeFileSync(join(directory, RUNNING_FILE), JSON.stringify(noProcess));
  assertEquals(verdict(), "stopped before its verdict");
  rmSync(join(directory, RUNNING_FILE));
  assertEquals(verdict(), "no results.json");
  writeFileSync(join(directory, "results.json"), "{");
  assertEquals(verdict(), "damaged results.json");
});
