/** The way of a store's files to a browser. */
import { join } from "node:path";
import { assertEquals } from "@std/assert";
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
