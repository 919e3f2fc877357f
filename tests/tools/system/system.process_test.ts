/** The parts of starting a program that differ between systems. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { assertEquals, assertThrows } from "@std/assert";
import {
  findTreeCoverage,
  runtimeAt,
} from "../../../lib/tools/process/stack_signals.ts";
import { isWindows } from "../../../lib/tools/system/system.ts";
import { windows } from "../../../lib/tools/system/windows.ts";
import { withVariables } from "../../support/languages/fakes.ts";
import { outcome } from "../../support/outcome.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { readArguments } from "../../support/test_command.ts";

/** Runs a function with a folder of files as the whole PATH. */
function withPath(files: Record<string, string>, run: (dir: string) => void) {
  const dir = Deno.realPathSync(Deno.makeTempDirSync({ prefix: "é " }));
  for (const [name, text] of Object.entries(files)) {
    const mode = name.endsWith(".ts") ? 0o644 : 0o755;
    Deno.writeTextFileSync(join(dir, name), text, { mode });
  }
  using _ = withVariables({ PATH: dir });
  try {
    run(dir);
  } finally {
    Deno.removeSync(dir, { recursive: true });
  }
}

function commandFor(bin: string) {
  const command = readArguments(["1", "--bin", bin]);
  if (command === "help") throw new Error("help");
  return [command.options.bin, ...command.options.args];
}

test("a batch file starts through cmd, and its arguments stay text", () => {
  const args = ["-x", "a & b", '"', "%PATH%", "dir\\"];
  assertEquals(
    windows.commandOf("C:\\a b\\node.CMD", args).args.at(-1),
    String
      .raw`""C:\a b\node.CMD" -x "a & b" """" "%%cd:~,%PATH%%cd:~,%" "dir\\""`,
  );
  assertThrows(() => windows.commandOf("node.bat", ["a\nb"]), Error, "break");
  assertEquals(windows.commandOf("node.exe", args), { file: "node.exe", args });
});

test({
  name: "on Windows, a batch file without @echo off doesn't print its commands",
  ignore: !isWindows,
  fn: () =>
    withPath({ "node.cmd": "echo {}\r\n" }, (dir) => {
      const { file, args, ...quoting } = windows.commandOf(
        join(dir, "node.cmd"),
        [],
      );
      assertEquals(String(spawnSync(file, args, quoting).stdout), "{}\r\n");
    }),
});

test("a program of which macOS gives only the name is found in the PATH", () =>
  withPath({ [isWindows ? "js.exe" : "js"]: "NODE_EXTRA_CA_CERTS" }, () => {
    const runtimeOf = (name: string) =>
      findTreeCoverage({
        programs: () => [[1, name]],
        signal() {},
        release() {},
      })
        .runtime;
    assertEquals(["js", "other"].map(runtimeOf), ["JavaScript", undefined]);
  }));

test("a runtime's mark is found far into its executable, also between two pieces", () => {
  const bytes = "x".repeat(2 ** 20 - 5) + "NODE_EXTRA_CA_CERTS";
  return withPath({ large: bytes }, (dir) => {
    assertEquals(runtimeAt(join(dir, "large"))?.name, "JavaScript");
    assertEquals(runtimeAt(join(dir, "missing")), undefined);
  });
});

test("a .ts file starts with Gyre's own Deno if the PATH has none", () =>
  withPath({ "node.ts": "" }, (dir) => {
    const script = join(dir, "node.ts");
    assertEquals(commandFor(script), [
      Deno.execPath(),
      "run",
      "-A",
      "--unstable-sloppy-imports",
      script,
    ]);
  }));

test({
  name: "on Windows, a program needs no extension, and the line with #! counts",
  ignore: !isWindows,
  fn: () =>
    withPath({
      "node": "\x7fELF",
      "node.exe": "MZ\0",
      "main.ts": "#!/usr/bin/env -S deno run -R\r\n",
    }, (dir) => {
      assertEquals(commandFor(join(dir, "node")), [join(dir, "node.exe")]);
      const script = join(dir, "main.ts");
      assertEquals(commandFor(script), [Deno.execPath(), "run", "-R", script]);
    }),
});

test({
  name: "on Windows, py stands in for a python that only points to the Store",
  ignore: !isWindows,
  fn: () =>
    withPath({
      "python.cmd": "@exit /b 9009\r\n",
      "py.cmd":
        `@"${Deno.execPath()}" eval "Deno.stdout.writeSync(new TextEncoder().encode('\\xe9.exe'))"\r\n`,
      "node.py": "#!/usr/bin/python3.11\n",
    }, (dir) => {
      const script = join(dir, "node.py");
      assertEquals(commandFor(script), ["é.exe", script]);
    }),
});

test({
  name: "on Windows, a child's output stays open until the child has ended",
  ignore: !isWindows,
  async fn() {
    // Named pipes need all permissions, which these tests don't have.
    const script = fileURLToPath(new URL("closing_child.ts", import.meta.url));
    const { stdout } = await outcome([Deno.execPath(), "run", "-A", script]);
    assertEquals(stdout, "hello\nexit\nend\n");
  },
});

test("cmd starts without scripts, echo or delayed variables, and gets its line verbatim", () => {
  const commandWith = (env: Record<string, string>) => {
    using _ = replaced(process, { env });
    return windows.commandOf("a.bat", []);
  };
  assertEquals(commandWith({}), {
    file: "cmd.exe",
    args: ["/d", "/q", "/e:on", "/v:off", "/s", "/c", '"a.bat"'],
    windowsVerbatimArguments: true,
  });
  assertEquals(commandWith({ ComSpec: "own.exe" }).file, "own.exe");
});

test("Windows has no signals and no limit on open files, needs no wrapper for pipes, and starts four kinds of files", () => {
  const command = { file: "a", args: ["b"] };
  assertEquals(
    [windows.hasSignals, windows.maxOpenFiles(), windows.piped(command)],
    [false, Infinity, command],
  );
  assertEquals(windows.extensions, [".exe", ".com", ".cmd", ".bat"]);
});
