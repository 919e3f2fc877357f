/** A watch on a terminal, with learners' mistakes. It needs Linux, Go and Rust. */
import { deepEqual, doesNotMatch, match, notEqual } from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { readAsset } from "../../../../lib/tools/process/assets.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { ECHO, gyreIn } from "../../../support/commands/repository.ts";
import {
  LAST_LINE,
  save,
  startWatch,
  watchOnTerminal,
} from "./running_watch.ts";

const MAIN = "6b/main.go";
const RACY = Deno.readTextFileSync(
  new URL("missing_mutex.go", import.meta.url),
);
const CORRECT = RACY.replace("go handle(m)", "handle(m)");
const PROJECT = { "go.mod": "module txn\n\ngo 1.19\n", [MAIN]: RACY };
const WATCH = "--watch --time-limit 0.5";

// A clone's first report builds the player, and the note on that would take a row of the screen.
readAsset("player.txt");

/** Each source, and a part of its output. */
const MISTAKES: [string, RegExp][] = [
  [
    CORRECT.replace('"txn_ok", "in_reply_to"', '"txn_ok", "reply_to"'),
    /^Fix: /m,
  ],
  [
    CORRECT.replace("store[op[1].(float64)] =", "store[op[3].(float64)] ="),
    /^ {2}6b\/main.go:\d+[^]*> \d+ \|.*op\[3\]/m,
  ],
];

/** Matches the end of a round that has failed. Its last row ends with the colour. */
// deno-lint-ignore no-control-regex
const FAILED_END = /What failed: [^]*?[.)\]](\x1b\[\d*m)?\r\n/;

Deno.test("a round doesn't depend on the terminal's height, and its last 24 rows stand alone", () =>
  inFolder(PROJECT, async (cwd) => {
    const heights: number[][] = [];
    for (const rows of [10, 60]) {
      save(join(cwd, MAIN), RACY);
      const size = { columns: 80, rows };
      await using watch = watchOnTerminal(
        cwd,
        `test 6b ${WATCH} --seed 1`,
        size,
      );
      match(
        (await watch.output(FAILED_END)).join("\n"),
        /^Short search of 6b: .*data race at\s+6b\/main.go[^]*← Data race[^]*^Challenge 6b[^]*search: failed\. Test: passed, with .*\nWhat failed: n\d has a data race/m,
      );
      const counts: number[] = [];
      for (const [source, part] of MISTAKES) {
        save(join(cwd, MAIN), source);
        const output = await watch.output(FAILED_END);
        match(output.join("\n"), /^Short search of 6b: Seed 1 fails/m);
        match(output.join("\n"), part);
        match(output.slice(-24).join("\n"), / → n\d[^]*^What failed: /m);
        counts.push(
          output.filter((row) => /^[ \d,×?>]+ \d+ \|/.test(row)).length,
        );
      }
      heights.push(counts);
      save(join(cwd, MAIN), `${CORRECT}\nfunc f() { x := 1 }\n`);
      match(
        (await watch.output()).join("\n"),
        /^6b\/main.go:\d+:\d+: [^]*Test: not run/m,
      );
    }
    deepEqual(heights[0], heights[1]);
  }));

Deno.test("a finding doesn't blame the messages that a partition has lost by chance", () =>
  inFolder(PROJECT, async (cwd) => {
    for (
      const source of [
        RACY,
        CORRECT.replace('"], "txn": txn', '"], "txns": txn'),
      ]
    ) {
      save(join(cwd, MAIN), source);
      const { stdout } = await gyreIn(
        cwd,
        "sim 6b --seed 1 --shrink-seconds 0",
      );
      match(stdout, /fails: .*(data race|malformed)[^]*1 fault/);
      doesNotMatch(stdout, /← lost/);
    }
  }));

Deno.test("a save keeps the seed of a failure, and Enter changes it", () =>
  inFolder({ ...PROJECT, [MAIN]: MISTAKES[1]![0] }, async (cwd) => {
    await using watch = watchOnTerminal(cwd, `test 6b ${WATCH}`);
    const nextSeed = async () =>
      /Seed \d+/.exec((await watch.output()).join())![0];
    const first = await nextSeed();
    save(join(cwd, "other.go"), "package other");
    deepEqual(await nextSeed(), first);
    await watch.type("\n");
    notEqual(await nextSeed(), first);
  }));

Deno.test("a finding fails its row, and a changed row runs before it", () =>
  inFolder({ ...PROJECT, "6a/main.go": CORRECT }, async (cwd) => {
    await using watch = startWatch(cwd, `test 6b 6a ${WATCH} --seed 1`);
    match(
      await watch.until(/What failed in 6b: .*\n/),
      /^6b .*failed the short search[^]*search: 1 failed\. Test: 2 passed/m,
    );
    save(join(cwd, "6a/main.go"), `${CORRECT}\n`);
    doesNotMatch(await watch.until(/Challenge 6a.*passed/), /6b/);
    match(
      await watch.until(LAST_LINE),
      /search: 1 failed, 1 passed with a reservation /,
    );
  }));

Deno.test("a closed terminal leaves no temporary folder", () =>
  inFolder(
    { "deno.json": "{}", "echo.js": ECHO, "tmp/empty": "" },
    async (cwd) => {
      const TMPDIR = join(cwd, "tmp");
      await using watch = watchOnTerminal(
        cwd,
        "test 1 --watch --time-limit 86400",
        undefined,
        { TMPDIR },
      );
      await watch.until(/of 86400 s/);
      using changes = Deno.watchFs(TMPDIR, { recursive: false });
      const patience = setTimeout(() => changes.close(), 30_000);
      watch.kill();
      for await (const _ of changes) {
        if (readdirSync(TMPDIR).length === 1) break;
      }
      clearTimeout(patience);
      deepEqual(readdirSync(TMPDIR), ["empty"]);
    },
  ));

Deno.test("Rust's errors have paths from the working directory, also in a workspace", () =>
  inFolder({
    "rust/Cargo.toml": '[workspace]\nmembers = ["echo"]\n',
    "rust/echo/Cargo.toml": '[package]\nname = "echo"\nversion = "0.1.0"\n',
    "rust/echo/src/main.rs": "fn main() { missing(); }\n",
  }, async (cwd) => {
    const { stderr } = await gyreIn(cwd, "test 1 --bin rust/echo");
    match(stderr, /--> rust\/echo\/src\/main.rs:1:13/);
  }));
