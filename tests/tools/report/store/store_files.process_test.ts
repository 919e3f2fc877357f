/** The files of a store. */
import { dirname, join } from "node:path";
import { assertEquals } from "@std/assert";
import { readLogEnds } from "../../../../lib/tools/report/store/log_ends.ts";
import { readResults } from "../../../../lib/tools/report/store/results.ts";
import { readTable } from "../../../../lib/tools/report/store/tables.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";

const folder = temporaryFolder();
const TIME = "20261226T043953.123Z";

function write(name: string, text: string): string {
  const path = join(folder, name);
  Deno.mkdirSync(dirname(path), { recursive: true });
  Deno.writeTextFileSync(path, text);
  return path;
}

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
