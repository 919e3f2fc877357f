/** Several challenges in one command, and the programs of a repository. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { eachChallenge } from "../../lib/commands/each_challenge.ts";
import { pickProgram } from "../../lib/commands/pick_program.ts";
import { TEST } from "../../lib/commands/test_options.ts";
import { CHALLENGES } from "../../lib/maelstrom/challenges.ts";
import { programsIn } from "../../lib/runtimes/programs.ts";
import {
  BuildFailure,
  NotOneProgram,
} from "../../lib/runtimes/shared/toolchain.ts";
import { UsageError } from "../../lib/util/command_line.ts";
import { outcome } from "../command.ts";
import { root } from "../process.ts";

const GO = "package main\n\nfunc main() {}\n";
const PYTHON = 'if __name__ == "__main__":\n    main()\n';

/** Calls a function with a temporary folder that has some files. */
async function inFolder(
  files: Record<string, string>,
  use: (folder: string) => unknown,
): Promise<void> {
  const folder = Deno.makeTempDirSync({ prefix: "gyre" });
  for (const [name, text] of Object.entries(files)) {
    Deno.mkdirSync(dirname(join(folder, name)), { recursive: true });
    const mode = text.startsWith("#!") ? 0o755 : 0o644;
    Deno.writeTextFileSync(join(folder, name), text, { mode });
  }
  try {
    await use(folder);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

/**
 * Runs a command whose challenges have given exit codes or errors.
 *
 * @param folder Replaces DIR.
 * @param isOneProgram Whether a compiler would find one program in the folder.
 */
async function runs(
  line: string,
  results: Record<string, number | Error> = {},
  folder = "DIR",
  isOneProgram = false,
) {
  const [calls, stdout, stderr] = [[], [], []] as [
    string[],
    string[],
    string[],
  ];
  const add = (lines: string[]) => (text: string) =>
    lines.push(
      ...text.replace(/\p{Cc}\[\d+m/gu, "").replaceAll(folder, "DIR")
        .replaceAll(/(?<=DIR\S*)\\/g, "/").replaceAll(/ +/g, " ").split("\n"),
    );
  const { log, error } = console;
  Object.assign(console, { log: add(stdout), error: add(stderr) });
  try {
    const code = await eachChallenge({
      line: TEST,
      codes: [0, 2, 1, 255],
      run({ values }, args, { print }) {
        if (values.bin === folder && !isOneProgram) throw new NotOneProgram("");
        add(calls)(args.join(" "));
        const result = results[args[0]!] ?? 0;
        if (result instanceof Error) throw result;
        print(values.json ? '{"seed":1}' : `code ${result}\nabout ${args[0]}`);
        return Promise.resolve(result);
      },
    }, line.split(" ").map((arg) => arg.replace("DIR", () => folder)));
    return { code, calls, stdout, stderr: stderr.join("\n") };
  } finally {
    Object.assign(console, { log, error });
  }
}

Deno.test("all challenges before the options run, and the worst result counts", async () => {
  const called = async (...args: Parameters<typeof runs>) => {
    const { code, calls } = await runs(...args);
    return [code, ...calls];
  };
  assertEquals(
    await called("3b 3C 4 --bin x 1", { "3c": 1, 4: 2 }),
    [1, "3b --bin x 1", "3c --bin x 1", "4 --bin x 1"],
  );
  assertEquals(await called("1 2 --bin x", { 1: 254 }), [254, "1 --bin x"]);
  assertEquals(await called("1 7 --bin x"), [254]);
  assertEquals(await called("1 2 -w kafka"), [0, "1 2 -w kafka"]);
  assertEquals(await called("all -w kafka"), [0, "all -w kafka"]);
  assertEquals((await runs("all --bin x")).calls.length, CHALLENGES.size);
});

Deno.test("a name picks a program only if it leaves no doubt", () => {
  // The programs, then the pick of some challenges. ? lists candidates, and - is none.
  for (
    const [names, expected] of Object.entries({
      "cmd/1-echo cmd/03A_x cmd/6bc-y": "1=0 2=- 3a=1 3b=- 6a=- 6b=2 6c=2",
      "1echo 2uid ch4 5C1-Kafka 5C2-Kafka": "1=0 2=1 4=2 5c=? 5b=-",
      "src/bin/guids.rs gCounter.js txn.py": "1=- 2=0 4=1 6a=2 6c=2",
      "broadcast/a broadcast-b kafka/3/c": "3a=0 3b=1 3c=-",
      "broadcast.go broadcast_d.go broadcast_e.go": "3a=0 3c=0 3d=1 3e=2",
      "broadcast-3a broadcast-3b broadcast": "3b=1 3c=2",
      "kafka kafka-5b": "5a=0 5b=1 5c=?",
      "broadcast/single broadcast/efficient-part-2": "2=- 3a=0 3b=- 3d=- 3e=1",
      "txn-uncommitted txn-read-committed": "6a=- 6b=0 6c=1",
      "counter-cas counter-crdt": "4=?",
      "g_counter.py pn_counter.py lib/g_counter.py": "4=0",
      "challenge-6-raft txn-datomic test_echo.py old/2": "1=? 2=? 6a=?",
      "3d_broadcast/tree.py": "3d=?",
      "03-broadcast 04-broadcast 05-gossip 06-counter": "3a=? 4=3 5a=? 6a=-",
      "v2 tool4 guide build": "2=- 4=-",
      "echo-and-kafka": "1=?",
    })
  ) {
    const programs = names.split(" ");
    const picks = expected.replace(/(\w+)=\S+/g, (_, id) => {
      const { program, candidates: [first] } = pickProgram(id, ".", programs);
      return `${id}=${program ? programs.indexOf(program) : first ? "?" : "-"}`;
    });
    assertEquals(picks, expected, names);
  }
});

Deno.test("the programs of a folder are those with a main part, outside other people's code", () =>
  inFolder({
    "cmd/echo/main.go": GO,
    "cmd/echo/more.go": "package main\n",
    "files/a.go": GO,
    "files/main.go": GO,
    "library/main.go": "package library\n\nfunc main() {}\n",
    "crate/src/main.rs": "#[tokio::main]\nasync fn main() {}\n",
    "crate/src/lib.rs": "pub fn run() {}\n",
    "py/main.py": PYTHON,
    "py/node.py": "class Node:\n    def run(self):\n        main()\n",
    "js/echo.js": "new Node().run();\n",
    "test.sh": "#!/usr/bin/env bash\nmaelstrom test\n",
    "vendor/x/main.go": GO,
    "maelstrom/demo/python/echo.py": PYTHON,
    ".venv/echo.py": PYTHON,
  }, (folder) =>
    assertEquals(
      programsIn(folder),
      "cmd/echo crate files/a.go files/main.go js/echo.js py/main.py"
        .split(" ").map((name) => join(folder, name)),
    )));

const REPOSITORY = Object.fromEntries([
  ["go.mod", ""],
  ...["1-echo", "2-ids", "3c", "4-cas", "4-crdt", "tool"]
    .map((name) => [`${name}/main.go`, GO]),
]);
const UNBUILT = Object.assign(new UsageError("--bin: it can't be built"), {
  cause: new BuildFailure("go", "undefined: x"),
});

Deno.test("a repository has a row for each challenge, then the details of failures", () =>
  inFolder(REPOSITORY, async (folder) => {
    const results = { 2: UNBUILT, "3c": 1 };
    const { code, stdout, stderr } = await runs(
      "all --bin DIR",
      results,
      folder,
    );
    assertEquals(code, 255);
    assertEquals(stdout.slice(0, 3), [
      "1 DIR/1-echo code 0",
      "2 DIR/2-ids doesn't build",
      "3a no program",
    ]);
    match(stdout[7]!, /^4 unclear: name one of .*4-cas.*4-crdt/);
    assertEquals(
      stdout.slice(CHALLENGES.size).filter((line) => line !== ""),
      [
        ...["== 2", "--bin: it can't be built", "undefined: x"],
        ...["== 3c", "code 1", "about 3c", "== 1", "about 1"],
      ],
    );
    assertStringIncludes(stderr, "Not run: DIR/tool");

    const json = await runs("1 2 3a 4 --bin=DIR --json", results, folder);
    assertEquals(json.calls[0], "1 --bin=DIR/1-echo --json");
    assertEquals(
      json.stdout.map((line) => JSON.parse(line.replaceAll("//", "/"))).map((
        { challenge, passed, verdict, seed },
      ) => [challenge.id, passed, verdict ?? seed]),
      [
        ["1", true, 1],
        ["2", false, "not-started"],
        ["3a", false, "no-program"],
        ["4", false, "ambiguous"],
      ],
    );
    assertEquals((await runs("1 3a --bin DIR", {}, folder)).code, 2);
  }));

Deno.test("one challenge gets its program too, unless the folder is a program itself", () =>
  inFolder(REPOSITORY, async (folder) => {
    const picked = await runs("3c --bin DIR -- --bin y", {}, folder);
    assertEquals(picked.calls, ["3c --bin DIR/3c -- --bin y"]);
    assertStringIncludes(picked.stderr, "challenge 3c is DIR/3c");
    const late = await runs("--bin DIR 3c", {}, folder);
    assertEquals(late.calls, ["--bin DIR/3c 3c"]);
    assertEquals((await runs("--bin DIR 1", {}, folder)).calls, []);
    const own = await runs("3c --bin DIR", {}, folder, true);
    assertEquals(own.calls, ["3c --bin DIR"]);
    match(own.stderr, /default program of DIR.* use --bin '?DIR\/3c/);
    for (
      const [id, error] of [["4", /is unclear/], [
        "5a",
        /no program in/,
      ]] as const
    ) {
      const { code, calls, stderr } = await runs(`${id} --bin DIR`, {}, folder);
      assertEquals([code, calls], [254, []]);
      match(stderr, error);
    }
  }));

Deno.test("all runs the only program for its own challenges, and a list for each", () =>
  inFolder({ "echo.py": PYTHON }, async (folder) => {
    const all = await runs("all --bin DIR", {}, folder);
    assertEquals([all.code, all.calls], [0, ["1 --bin DIR/echo.py"]]);
    assertEquals((await runs("1 2 --bin DIR", {}, folder)).calls.length, 2);
  }));

Deno.test("a folder without a program for any challenge is an error", () =>
  inFolder({ "a.py": PYTHON, "b.py": PYTHON }, async (folder) => {
    const { code, stdout, stderr } = await runs("all --bin DIR", {}, folder);
    assertEquals([code, stdout], [254, []]);
    match(stderr, /no program in DIR is named after/);
  }));

Deno.test("a challenge that goes to the program gets a warning", async () => {
  const cwd = Deno.makeTempDirSync();
  const main = fileURLToPath(new URL("main.ts", root));
  const deno = Deno.execPath();
  const { stderr } = await outcome(
    [
      deno,
      "run",
      "-A",
      main,
      "test",
      "--bin",
      deno,
      "4",
      "3c",
      "--node-count=1",
    ],
    { cwd },
  );
  Deno.removeSync(cwd, { recursive: true });
  match(stderr, /3c is an argument for the program/);
  match(stderr, /4 is an argument .* lin-kv\. .*: gyre test 4 --bin /);
});
