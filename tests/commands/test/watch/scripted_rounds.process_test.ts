/** The loop of a watch, with a script in place of each round. */
import { match } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { assertEquals } from "@std/assert";
import { TEST } from "../../../../lib/commands/test_options/flags.ts";
import { watch } from "../../../../lib/commands/test/watch/watch.ts";
import { parseWithoutHelp } from "../../../../lib/util/command_line.ts";
import { outcome } from "../../../support/outcome.ts";
import { test } from "../../../support/permissions.ts";
import { root } from "../../../support/root.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { refusal, words } from "../../helpers.ts";

/** Appends its round to a file, and reports a failure the first time. */
const ROUND = `
  import { createInterface } from "node:readline";
  import process from "node:process";
  for await (const line of createInterface({ input: process.stdin })) {
    const round = JSON.parse(line);
    Deno.writeTextFileSync(Deno.args[0], line + "\\n", { append: true });
    const ending = { grade: round.failed.length > 0 ? "valid" : "invalid", reservations: [] };
    Deno.writeTextFileSync(round.journal, JSON.stringify({ kind: "result", step: "test", name: "1", ending }) + "\\n");
    Deno.exit();
  }`;

const WATCH = `
  import { watch } from "${root}lib/commands/test/watch/watch.ts";
  import process from "node:process";
  // The seeds differ from one draw to the next.
  let draws = 0;
  Math.random = () => ++draws / 1000;
  const self = { file: Deno.execPath(), args: ["eval", ${
    JSON.stringify(ROUND)
  }, "rounds"] };
  const print = console.error;
  let ended = 0;
  console.error = (text) => {
    print(text);
    if (!text.includes("watching")) return;
    if (++ended === 3) return void process.emit("SIGINT");
    for (const name of ["a.py", "b.py"].slice(0, ended)) Deno.writeTextFileSync(name, "#".repeat(ended));
  };
  await watch(self, { bin: "." }, ["1", "--watch"]);`;

test("watch: a change starts a round, which keeps the seed only after a failure", () =>
  inFolder({ "a.py": "" }, async (cwd) => {
    const { code, stderr } = await outcome([Deno.execPath(), "eval", WATCH], {
      cwd,
      env: { NO_COLOR: "1" },
    });
    assertEquals(
      [code, ...stderr.split("\n")],
      [
        0,
        "gyre test: watching 1 file. Ctrl-C ends this.",
        "Short search: not run. Test: failed.",
        "",
        "──── a.py changed ────",
        "gyre test: watching 1 file. Ctrl-C ends this.",
        "Short search: not run. Test: passed.",
        "",
        "──── a.py and 1 other file changed ────",
        "gyre test: watching 2 files. Ctrl-C ends this.",
        "Short search: not run. Test: failed.",
        "",
      ],
    );
    const rounds = readFileSync(join(cwd, "rounds"), "utf8").trim().split("\n")
      .map((line) => JSON.parse(line));
    assertEquals(
      rounds.map(({ changed }) =>
        changed.map((path: string) => basename(path)).sort()
      ),
      [[], ["a.py"], ["a.py", "b.py"]],
    );
    const [first, second, third] = rounds.map(({ args }) => args.join(" "));
    match(first, /^1 --seed \d+$/);
    assertEquals([second === first, third === first], [true, false]);
  }));

test("watch: it refuses --save", async () => {
  const { values } = parseWithoutHelp(TEST, words("--save"));
  assertEquals(
    await refusal(() => watch({} as never, values, [])),
    "use --save first, and then --watch without it",
  );
});
