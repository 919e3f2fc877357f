/** The files of a store, and their way to a browser. */
import { dirname, join } from "node:path";
import { assertEquals } from "@std/assert";
import { readLogEnds } from "../../../../lib/tools/report/store/log_ends.ts";
import { readResults } from "../../../../lib/tools/report/store/results.ts";
import { readTable } from "../../../../lib/tools/report/store/tables.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { served } from "../../../support/report/served.ts";

const folder = temporaryFolder();
const TIME = "20261226T043953.123Z";

function write(name: string, text: string): string {
  const path = join(folder, name);
  Deno.mkdirSync(dirname(path), { recursive: true });
  Deno.writeTextFileSync(path, text);
  return path;
}

function get(url: string, host?: string) {
  const { status, type, body } = served(join(folder, "store"), url, host);
  return { status, type, body };
}

test("the server sends a run's report, its files by their types, and lists of them", () => {
  write(`store/echo/${TIME}/index.html`, "report");
  write(`store/echo/${TIME}/a b.json`, "{}");
  write(`store/echo/${TIME}/node-logs/n0.log`, "log");
  const run = `/echo/${TIME}`;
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
  write("store/a.txt", "a");
  write("store-old/a.txt", "a");
  const status = (url: string, host?: string) => (get(url, host)).status;
  assertEquals(status("/a.txt", "127.0.0.1"), 200);
  assertEquals(status("/a.txt", "localhost.example"), 403);
  for (const url of ["/../store-old/a.txt", "/b.txt", "/%"]) {
    assertEquals(status(url), 404, url);
  }
});

test("a report gets the last 100,000 characters of each log", () => {
  write("logs/node-logs/n0.log", "short");
  write(
    "logs/node-logs/n1.log",
    `${"a".repeat(400_000)}${"b".repeat(100_000)}`,
  );
  const { n0, n1 = "" } = readLogEnds(join(folder, "logs"));
  assertEquals([n0, n1.length, n1.includes("a")], ["short", 100_000, false]);
});

test("results count as damaged if a field that the pages use has the wrong type", () => {
  const whole = {
    text: [],
    figures: { messagesPerOperation: 1 },
    limits: [{}],
  };
  const isRead = (results: object) => {
    write(`results/echo/${TIME}/results.json`, JSON.stringify(results));
    return readResults(join(folder, "results"), {
      workload: "echo",
      time: TIME,
    }) !== undefined;
  };
  assertEquals([whole, { kind: "leaks", text: [] }].map(isRead), [true, true]);
  const damages = [
    { text: "" },
    { figures: {} },
    { limits: [{}, { value: "1" }] },
    { limits: null },
    { traffic: { types: [{ type: "a" }, {}] } },
  ];
  for (const damage of damages) {
    assertEquals(
      isRead({ ...whole, ...damage }),
      false,
      JSON.stringify(damage),
    );
  }
});

test("only a file with the name of a table is read as one", () => {
  assertEquals(readTable(write(`tables/${TIME}.txt`, "table\n")), "table");
  assertEquals(readTable(write("tables/notes.txt", "notes")), undefined);
  assertEquals(readTable(join(folder, `${TIME}.txt`)), undefined);
});
