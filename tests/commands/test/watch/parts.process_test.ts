/** The keyboard, the processes and the files of a watch. */
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import process from "node:process";
import { PassThrough } from "node:stream";
import { assertEquals } from "@std/assert";
import {
  eventsIn,
  recordFolders,
} from "../../../../lib/commands/shared/round/round.ts";
import { onEnter } from "../../../../lib/commands/test/watch/enter.ts";
import { joinRound } from "../../../../lib/commands/test/watch/join.ts";
import { Memory } from "../../../../lib/commands/test/watch/memory.ts";
import { RoundProcess } from "../../../../lib/commands/test/watch/round_process.ts";
import {
  findProjectFolder,
  listSources,
  programsAmong,
} from "../../../../lib/commands/test/watch/source_files.ts";
import { Sources } from "../../../../lib/commands/test/watch/sources.ts";
import {
  createRunFolder,
  removeRunFolder,
} from "../../../../lib/tools/process/run_folder.ts";
import { outcome } from "../../../support/outcome.ts";
import { test } from "../../../support/permissions.ts";
import { replaced } from "../../../support/replaced.ts";
import { root } from "../../../support/root.ts";
import {
  folderWith,
  posixTest,
  touch,
  withVariables,
} from "../../../support/languages/fakes.ts";
import { fakeSignals, heldTimers, newRound } from "../../fake_computer.ts";
import { words } from "../../helpers.ts";

const emptyFiles = (names: string[]) =>
  folderWith(Object.fromEntries(names.map((name) => [name, ""])));

test("watch: it reads the keyboard only of a terminal, and not as a background job", () => {
  const folder = folderWith({
    foreground: "9 (a) 1 b) S 1 20 3 4 20 6",
    background: "9 (gyre) S 20 20 20 20 21 20",
  });
  const cases = [
    [true, "foreground", true],
    [true, "missing", true],
    [true, "background", false],
    [false, "foreground", false],
  ] as const;
  for (const [isTTY, stat, reads] of cases) {
    const stdin = Object.assign(new PassThrough(), { isTTY });
    using _ = replaced<object>(process, { stdin });
    let hasHeard = false;
    const stop = onEnter(() => hasHeard = true, join(folder, stat));
    stdin.emit("data", "\n");
    if (reads) stdin.emit("error", new Error("the terminal is closed"));
    stop?.();
    assertEquals([hasHeard, stdin.destroyed], [reads, reads], stat);
  }
});

test("round: it reads its instructions, hides its variable, and reports its folders", async () => {
  const round = newRound({ args: ["1"] });
  const stdin = new PassThrough();
  using _stdin = replaced<object>(process, { stdin });
  using _variables = withVariables({ GYRE_WATCH_ROUND: "1" });
  using interrupts = fakeSignals();
  stdin.write(`${JSON.stringify(round)}\n`);
  assertEquals(await joinRound(), round);
  const path = createRunFolder();
  recordFolders(undefined);
  removeRunFolder(path);
  assertEquals(eventsIn(round.journal), [{ kind: "folder", path }]);
  assertEquals("GYRE_WATCH_ROUND" in process.env, false);
  // One listener cancels the round, and one outlasts further signals.
  assertEquals(interrupts.signals.listenerCount("SIGINT"), 2);
});

test("round: if the watch ends first, there is no round, and no further output", async () => {
  const script = `
    import { joinRound } from "${root}lib/commands/test/watch/join.ts";
    const { log } = console;
    log(await joinRound());
    console.error("a note");
    Deno.exit();`;
  assertEquals(await outcome([Deno.execPath(), "eval", script]), {
    code: 0,
    stdout: "undefined\n",
    stderr: "",
  });
});

const roundIn = (script: string, name = "sh") =>
  new RoundProcess({ file: "sh", args: ["-c", script, name] } as never);

posixTest(
  "round: its process is gyre test, with the user's variables and a line of instructions",
  async () => {
    using _ = withVariables({ OWN: "own" });
    const round = newRound();
    const child = roundIn(
      'read -r line; echo "$1 $GYRE_WATCH_ROUND $OWN $line" > "$0"',
      round.journal,
    );
    assertEquals(await child.play(round, new Promise(() => {})), true);
    assertEquals(
      readFileSync(round.journal, "utf8"),
      `test 1 own ${JSON.stringify(round)}\n`,
    );
  },
);

posixTest(
  "round: a cancellation closes its input, and kills it after two seconds",
  async () => {
    const round = newRound();
    const obedient = roundIn('cat > "$0"', round.journal);
    const stubborn = roundIn("exec sleep 1000");
    using timers = heldTimers();
    assertEquals(await obedient.play(round, Promise.resolve()), false);
    assertEquals([existsSync(round.journal), timers.delays()], [true, []]);
    const ending = stubborn.end();
    const delays = timers.delays();
    timers.fire();
    await ending;
    assertEquals(delays, [2000]);
  },
);

test("watch: among a program's arguments, only source files that exist are watched", () => {
  const folder = emptyFiles(["a.py", "b.go", "c.sh", "state.json"]);
  const paths = words("a.py b.go c.sh state.json missing.py")
    .map((name) => join(folder, name));
  assertEquals(programsAmong(paths), paths.slice(0, 3));
});

posixTest(
  "watch: source is recognized by whole names, in folders that hold no output",
  () => {
    const deep = "d/".repeat(10);
    const watched = words(
      `a.h a.hpp a.sh go.sum gyre.json Cargo.toml a.jar.py a.dll.py ${deep}a.py
     layout/a.py outer/a.py a.b/a.py 2026T1Z/a.py 20261231TxZ/a.py`
        .replace("\n", ""),
    );
    const skipped = words(
      ".git node_modules vendor site-packages target dist dist-newstyle build _build out obj CMakeFiles gyre-run-abc 20261231T093010.565Z",
    );
    const folder = emptyFiles([
      ...watched,
      ...words(
        `a.html a.shx cargo.sum go.sum.bak .a.py a.jar a.dll ${deep}d/a.py`,
      ),
      ...skipped.map((name) => `${name}/a.py`),
    ]);
    assertEquals(
      listSources([folder, join(folder, "missing")])
        .map((path) => relative(folder, path)).sort(),
      watched.sort(),
    );
  },
);

posixTest("watch: a file that selects the interpreter is watched", () => {
  const names = [".python-version", ".tool-versions", "mise.toml"];
  const folder = emptyFiles(names);
  assertEquals(
    listSources([folder]).sort(),
    names.map((name) => join(folder, name)),
  );
});

posixTest(
  "watch: a linked folder is listed once, and counts as a level",
  () => {
    const deep = "d/".repeat(9);
    const [own, other] = [
      folderWith(),
      emptyFiles([
        `${deep}a.py`,
        `${deep}d/b.py`,
      ]),
    ];
    Deno.symlinkSync(other, join(own, "one"));
    Deno.symlinkSync(other, join(own, "two"));
    Deno.symlinkSync(join(other, deep, "a.py"), join(own, "file.py"));
    assertEquals(
      listSources([own]).sort(),
      [join(own, "file.py"), join(other, deep, "a.py")].sort(),
    );
  },
);

posixTest(
  "watch: a program's project is its repository, its outermost module, or its folder",
  () => {
    const folder = emptyFiles(words(
      "repo/.git/HEAD repo/a/go.mod repo/a/main.go work/go.mod work/a/go.mod work/a/main.go loose/a/node.py loose/binary",
    ));
    const projects = {
      "repo/a/main.go": "repo",
      "work/a": "work",
      "loose/a/node.py": "loose/a",
      "loose/a": "loose/a",
      "loose/binary": undefined,
    };
    for (const [program, project] of Object.entries(projects)) {
      assertEquals(
        findProjectFolder(join(folder, program)),
        project && join(folder, project),
        program,
      );
    }
  },
);

posixTest(
  "watch: a newly watched file counts as changed only if it is newer than the round",
  async () => {
    const folder = emptyFiles(["old.py", "same.py", "new.py"]);
    touch(join(folder, "same.py"), 1);
    touch(join(folder, "new.py"), 2);
    const sources = new Sources();
    sources.add(folder, 1_001_000);
    assertEquals(await sources.waitForChanges(new AbortController().signal), [
      join(folder, "new.py"),
    ]);
    assertEquals(await sources.waitForChanges(AbortSignal.abort()), []);
  },
);

posixTest(
  "watch: a further program hides no change of a file that is watched already",
  async () => {
    const folder = emptyFiles(["a.py", "b.py"]);
    const sources = new Sources();
    sources.add(join(folder, "a.py"), Infinity);
    Deno.chmodSync(join(folder, "a.py"), 0o755);
    sources.add(join(folder, "b.py"), Infinity);
    assertEquals(await sources.waitForChanges(new AbortController().signal), [
      join(folder, "a.py"),
    ]);
  },
);

test("watch: it keeps only the latest complete run of each name", () => {
  const names = ["first", "second", "cancelled", "other"];
  const store = emptyFiles(names.map((name) => `echo/${name}/a`));
  const path = (name: string) => join(store, "echo", name);
  const memory = new Memory();
  memory.learn([
    { kind: "stored", name: "1", path: path("first") },
    { kind: "began", path: path("second") },
    { kind: "stored", name: "1", path: path("second") },
    { kind: "stored", name: "2", path: path("other") },
    { kind: "began", path: path("cancelled") },
  ], false);
  assertEquals(names.filter((name) => existsSync(path(name))), [
    "second",
    "other",
  ]);
  assertEquals(memory.facts, { passed: [], failed: [], changed: [], said: [] });
});
