/** `gyre test` as a program, with nodes that are processes. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import { latestRun } from "../../support/latest_run.ts";
import { main } from "../../../lib/commands/test/main.ts";
import { runMain } from "../../support/run_script.ts";
import { test } from "../../support/permissions.ts";
import { gyreTest, nodeArguments } from "../../support/runner/program.ts";

const posix = Deno.build.os !== "windows";

test("a crashed node ends the test, and the output has its exit code and first error", async () => {
  const { code, stdout } = await gyreTest([
    // The test would take a day if the crash didn't end it.
    ...[
      "-w",
      "echo",
      "--node-count",
      "2",
      "--rate",
      "50",
      "--time-limit",
      "86400",
    ],
    ...nodeArguments("crash"),
  ], (directory) => {
    const log = join(latestRun(directory), "node-logs/n1.log");
    assert(Deno.statSync(log).isFile);
  });
  assertEquals(code, 255);
  assertStringIncludes(stdout, "TypeError: the third request is too much");
  assertStringIncludes(stdout, 'Its last input was {"id":');
});

test("a number after --nodes is one node's id, as in Maelstrom, and gets a warning", async () => {
  const { code, stderr } = await gyreTest([
    ..."-w echo --nodes 3 --rate 20 --time-limit 1".split(" "),
    ...nodeArguments("echo/correct"),
  ]);
  assertEquals(code, 0);
  assertStringIncludes(stderr, "use --node-count 3");
});

test("--date is refused in real time", async () => {
  const { code, stderr } = await gyreTest(
    ["1", "--date", "2024-01-01", ...nodeArguments("echo/correct")],
  );
  assertEquals(code, 254);
  assertStringIncludes(stderr, "--date needs --virtual-time");
});

test("invalid arguments cause one error line and exit code 254", async () => {
  const directory = Deno.makeTempDirSync();
  const file = (name: string, text: string, mode = 0o755) => {
    const path = join(directory, name);
    Deno.writeTextFileSync(path, text, { mode });
    return path;
  };
  const shell = posix ? "sh" : "cmd";
  const cases: [args: string[], text: string][] = [
    [["--bin="], "--bin is empty"],
    [["--bin", join(directory, "none")], "does not exist"],
    [["--bin", directory], "is unclear: name one of"],
    [["--bin", shell, "node.sh"], `instead of ${shell}: --bin ./SCRIPT`],
    [["--bin", `${shell} ./node.sh`], `instead of ${shell}: --bin ./node.sh`],
    [["g-counter", "--bin", "sh"], "did you mean -w g-counter?"],
    [
      ["--bin", "sh", "--nemesis", "partition", "kill"],
      "--nemesis partition,kill",
    ],
    [["–-nemesis", "partition"], "did you mean --nemesis?"],
    [["-w", "brodcast"], "did you mean broadcast?"],
    [["--bin", Deno.execPath(), "--rate", "fast"], "--rate must be a number"],
    ...posix
      ? [
        [["--bin", file("a", "#!/bin/sh\n", 0o644)], "run chmod +x"],
        [["--bin", file("b", "#!/bin/nothing\n")], "interpreter /bin/nothing"],
        [["--bin", file("c", "#!/usr/bin/env nope\n")], "interpreter nope"],
        [["--bin", file("d", "#!/bin/sh\r\n")], "Windows line breaks"],
        [["--bin", file("e", "import sys\n")], "has no interpreter"],
      ] satisfies [string[], string][]
      : [
        [["--bin", file("a", "MZ\0")], "rename it to a.exe"],
        [["--bin", file("b.sh", "echo\n")], "Windows can't start"],
        [["--bin", file("c", "#!/usr/bin/env nope\n")], "needs nope"],
        [
          ["-w", "echo", "--bin", Deno.execPath(), "--nemesis", "pause"],
          "can't pause",
        ],
      ] satisfies [string[], string][],
  ];
  for (const [args, text] of cases) {
    const { code, stdout, stderr } = await runMain(main, ...args);
    assertEquals(
      [code, stdout, stderr.split("\n").length],
      [254, "", 2],
      stderr,
    );
    assertStringIncludes(stderr, text);
  }
  Deno.removeSync(directory, { recursive: true });
});
