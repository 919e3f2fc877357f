/** Finding a program, and the reasons why it can't start. */
import { match } from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import process from "node:process";
import { assertEquals } from "@std/assert";
import { problemWithFormat } from "../../../lib/tools/process/executable_format.ts";
import {
  findProgram,
  withExtension,
} from "../../../lib/tools/process/find_program.ts";
import {
  commandForProgram,
  problemWithName,
  problemWithProgram,
} from "../../../lib/tools/process/program_file.ts";
import { system } from "../../../lib/tools/system/system.ts";
import { replaced } from "../../support/replaced.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";

function problemWith(text: string, name = "node", mode = 0o755) {
  const path = join(folderWith({ [name]: text }), name);
  Deno.chmodSync(path, mode);
  return problemWithProgram(path)?.replaceAll(path, "FILE");
}

posixTest("a program must be an executable file", () => {
  const folder = folderWith({ file: "" });
  match(problemWithProgram(join(folder, "x"))!, /x does not exist$/);
  match(problemWithProgram(folder)!, / is a directory in which/);
  match(problemWithProgram("a".repeat(5000))!, / can't be read: \w/);
  assertEquals(
    problemWithProgram("/dev/null"),
    "/dev/null is not a regular file",
  );
  assertEquals(
    problemWith("", "node", 0o644),
    "FILE is not executable: run chmod +x FILE",
  );
});

posixTest(
  "a script needs an interpreter that exists, unless it is for the shell",
  () => {
    using _ = withVariables({ PATH: folderWith({ toy: "" }) });
    for (
      const text of [
        "echo import",
        "used=1",
        "#!",
        "#! /bin/sh missing",
        "#!/usr/bin/env",
        "#!/usr/bin/env -S A=1 toy\n\r",
      ]
    ) {
      assertEquals(problemWith(text), undefined, text);
    }
    assertEquals(
      [problemWith("\x01", "node.py"), problemWith("", "node.py.sh")],
      [undefined, undefined],
    );
    match(problemWith("import sys\r\n")!, /^FILE has no interpreter/);
    match(problemWith("", "node.mjs")!, /^FILE has no interpreter/);
    assertEquals(
      problemWith("#!/bin/sh\r\n"),
      "FILE has Windows line breaks, so its interpreter can't be found: run perl -pi -e 's/\\r$//' FILE",
    );
    assertEquals(
      problemWith("#!/missing -x"),
      "FILE needs the interpreter /missing, which does not exist",
    );
    assertEquals(
      problemWith("#!/usr/bin/env  my-tool x"),
      "FILE needs the interpreter my-tool, which is not in the PATH",
    );
  },
);

posixTest("the shell runs a text without #!", () => {
  const folder = folderWith({
    text: "echo\n\0",
    script: "#!/bin/sh",
    binary: "\x7fELF",
  });
  const [text, ...others] = ["text", "script", "binary"].map((name) =>
    join(folder, name)
  );
  assertEquals(commandForProgram(text!, ["x"]), {
    bin: "/bin/sh",
    args: [text!, "x"],
  });
  for (const bin of others) {
    assertEquals(commandForProgram(bin, ["x"]), { bin, args: ["x"] });
  }
});

posixTest(
  "the first file in the PATH wins, with the extensions that the system adds",
  () => {
    const folder = folderWith({
      "a/node/x": "",
      "b/node": "MZ",
      "b/node.cmd": "",
      "c/node.exe": "",
      "c/text": "",
    });
    const inFolder = (path: string) => join(folder, path);
    using _ = withVariables({
      PATH: ["missing", "a", "b", "c"].map(inFolder).join(":"),
    });
    assertEquals(
      [
        findProgram("node"),
        findProgram("other"),
        findProgram("x".repeat(5000)),
      ],
      [inFolder("b/node"), undefined, undefined],
    );
    using _windows = replaced(system, { extensions: [".exe", ".cmd"] });
    assertEquals(
      [findProgram("node"), findProgram("node.exe")],
      ["b/node.cmd", "c/node.exe"].map(inFolder),
    );
    assertEquals(
      ["c/node", "c/text"].map(inFolder).map(withExtension),
      ["c/node.exe", "c/text"].map(inFolder),
    );
    assertEquals(problemWithName("NODE.EXE"), undefined);
    match(problemWithName(inFolder("b/node"))!, /rename it to node\.exe$/);
    match(problemWithName(inFolder("c/text"))!, /^Windows can't start /);
  },
);

posixTest(
  "a foreign format is no problem in WSL, on BSD, in a text, or with an emulator",
  () => {
    const problem = (hex: string, host: object = {}, path = "/") => {
      using _ = replaced<object>(process, {
        platform: "linux",
        arch: "x64",
        env: {},
        ...host,
      });
      return problemWithFormat(path, Buffer.from(hex, "hex"));
    };
    const elf = (processor: string) =>
      `7f454c4602010103${"0".repeat(20)}${processor}`;
    assertEquals(
      problem("4d5a00"),
      "/ is a program for Windows, not for Linux: build it on this machine",
    );
    match(problem(elf("03"))!, /for 32-bit x86, not for x86-64/);
    match(problem(elf("ff"))!, /for another processor,/);
    match(problem("cafebabe00000002")!, /for macOS,/);
    assertEquals([
      problem("4d5a00", { env: { WSL_DISTRO_NAME: "" } }),
      problem(elf("03"), { platform: "freebsd" }),
      problem("4d5a20"),
      problem("cafebabe00000"),
      problem(elf("03"), {}, "/bin/sh"),
    ], Array(5).fill(undefined));
  },
);

posixTest("a program for Linux runs on the processor with its number", () => {
  const processors = {
    ia32: 3,
    ppc64: 21,
    s390x: 22,
    arm: 40,
    x64: 62,
    arm64: 183,
    riscv64: 243,
  };
  for (const [arch, number] of Object.entries(processors)) {
    using _ = replaced<object>(process, { platform: "linux", arch });
    const header = Buffer.concat([Buffer.from("\x7fELF")], 19).fill(number, 18);
    assertEquals(problemWithFormat("/", header), undefined);
  }
});
