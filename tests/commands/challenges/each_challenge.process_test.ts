/** Several challenges in one command, and the programs of a repository. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { eachChallenge } from "../../../lib/commands/challenges/each_challenge.ts";
import { TEST_COMMAND } from "../../../lib/commands/test/main.ts";
import { CHALLENGES } from "../../../lib/testing/maelstrom/challenges.ts";
import type { Grade } from "../../../lib/tools/diagnosis/analysis/ending.ts";
import { resultWith } from "../../support/results.ts";
import {
  NotOneProgram,
  ProgramError,
  UnbuiltProgram,
  UnreadyProgram,
} from "../../../lib/tools/languages/shared/program_errors.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { test } from "../../support/permissions.ts";
import { GO, inFolder, PYTHON } from "../../support/commands/folder.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";

/**
 * Runs a command whose challenges have given grades or errors.
 *
 * @param folder Replaces DIR.
 * @param isOneProgram Whether a compiler would find one program in the folder.
 */
async function runs(
  line: string,
  results: Record<string, Grade | Error> = {},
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
    const code = await eachChallenge<typeof TEST.flags, string>({
      ...TEST_COMMAND,
      search: undefined,
      line: TEST,
      prepare({ parsed: { values }, args, challenge = "" }) {
        if (values.bin === folder && !isOneProgram) throw new NotOneProgram("");
        if (values.bin) assertStringIncludes(args.join(" "), values.bin);
        add(calls)(args.join(" "));
        if (results[challenge] instanceof Error) throw results[challenge];
        return Promise.resolve({
          options: challenge,
          needs: "machine",
          errorGrade: "failed",
        });
      },
      run(id) {
        const grade = results[id] as Grade ?? "valid";
        const lines = [grade, `about ${id}`];
        return Promise.resolve(resultWith(grade, { lines, json: { seed: 1 } }));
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
    await called("3b 3C 4 --bin x 1", { "3c": "invalid", 4: "unknown" }),
    [1, "3b --bin x 1", "3c --bin x 1", "4 --bin x 1"],
  );
  assertEquals(await called("1 2 --bin x", { 1: new UsageError("no") }), [
    254,
    "1 --bin x",
  ]);
  assertEquals(await called("1 7 --bin x"), [254]);
  for (const line of ["1 2 -w kafka --bin x", "all -w kafka --bin x"]) {
    assertEquals(await called(line), [0, line]);
  }
  assertEquals((await runs("all --bin x")).calls.length, CHALLENGES.size);
  match((await runs("3a-3c --bin x")).stderr, /3a-3c is no challenge/);
});

const REPOSITORY = Object.fromEntries([
  ["go.mod", ""],
  ...["1-echo", "2-ids", "3c", "4-cas", "4-crdt", "tool"]
    .map((name) => [`${name}/main.go`, GO]),
]);
const UNBUILT = new UnbuiltProgram("it can't be built", "undefined: x");

test("a repository has a row for each challenge, then the details of failures", () =>
  inFolder(REPOSITORY, async (folder) => {
    const results = { 2: UNBUILT, "3c": "invalid" } as const;
    const { code, stdout, stderr } = await runs(
      "all --bin DIR --verbose",
      results,
      folder,
    );
    assertEquals(code, 255);
    assertEquals(stdout.slice(0, 3), [
      "1 DIR/1-echo valid",
      "2 DIR/2-ids doesn't build",
      "3a no program",
    ]);
    match(stdout[7]!, /^4 unclear: name one of .*4-cas.*4-crdt/);
    assertEquals(
      stdout.slice(CHALLENGES.size).filter((line) => line !== "")
        .map((line) => line.replaceAll('"', "")), // Windows quotes a temporary folder
      [
        "12 of 14 challenges were not tested.",
        ...["== 2", "it can't be built", "undefined: x"],
        ...["== 3c", "invalid", "about 3c", "== 1", "about 1"],
        "First record the rows that ran in gyre.json:",
        " gyre test all --bin DIR --save",
        "Then choose one program for each row that is undecided or wrong:",
        " gyre test 4 --bin DIR/4-cas --save",
        " gyre test 4 --bin DIR/4-crdt --save",
        " gyre test CHALLENGE --bin PROGRAM --save",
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

test("a row has no verdict if its program lacks a tool, and fails if the program is broken", () =>
  inFolder(REPOSITORY, async (folder) => {
    for (
      const [error, exitCode, summary] of [
        [new UnreadyProgram("a.ts", "tsx", "npm install"), 2, "needs tsx"],
        [new ProgramError("it is empty"), 255, "can't start"],
        [UNBUILT, 255, "doesn't build"],
      ] as const
    ) {
      const { code, stdout } = await runs(
        "1 2 --bin DIR",
        { 1: error },
        folder,
      );
      assertEquals(
        [code, ...stdout.slice(0, 2)],
        [exitCode, `1 DIR/1-echo ${summary}`, "2 DIR/2-ids valid"],
      );
    }
  }));

test("one challenge gets its program too, unless the folder is a program itself", () =>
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
      const [id, error] of [
        ["4", /is unclear/],
        ["5a", /no program in/],
      ] as const
    ) {
      const { code, calls, stderr } = await runs(`${id} --bin DIR`, {}, folder);
      assertEquals([code, calls], [254, []]);
      match(stderr, error);
    }
  }));

test("all runs the only program for its own challenges, and a list for each", () =>
  inFolder({ "echo.py": PYTHON }, async (folder) => {
    const all = await runs("all --bin DIR", {}, folder);
    assertEquals([all.code, all.calls], [0, ["1 --bin DIR/echo.py"]]);
    assertEquals((await runs("1 2 --bin DIR", {}, folder)).calls.length, 2);
  }));

test("a folder without a program for any challenge is an error", () =>
  inFolder({ "a.py": PYTHON, "b.py": PYTHON }, async (folder) => {
    const { code, stdout, stderr } = await runs("all --bin DIR", {}, folder);
    assertEquals([code, stdout], [254, []]);
    match(stderr, /no program in DIR is named after/);
  }));

test("a challenge that goes to the program gets a warning", async () => {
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
      "--seed=1",
    ],
    { cwd },
  );
  Deno.removeSync(cwd, { recursive: true });
  match(stderr, /3c is an argument for the program/);
  match(stderr, /4 is an argument .* lin-kv\. .* run: .* test 4 --bin /);
});

Deno.test("--json has the compiler's output for a program that doesn't build", async () => {
  const { stdout } = await runs("2 --bin x --json", { 2: UNBUILT });
  assertEquals(JSON.parse(stdout[0]!).text, [
    "undefined: x",
    "it can't be built",
  ]);
});
