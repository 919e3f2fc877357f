/** The command that starts a program, with made-up rules of its language. */
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import {
  resolveProgram,
  resolveSourceOrProgram,
} from "../../../lib/commands/program/program.ts";
import { all } from "../../../lib/tools/languages/runtimes.ts";
import { shownPath } from "../../../lib/tools/languages/shared/program_errors.ts";
import { replaced } from "../../support/replaced.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";
import { GO } from "../../support/commands/folder.ts";
import { refusal } from "../helpers.ts";

const PYTHON = all("scripts").find(({ files }) => files.test("a.py"))!;
const PROJECTS = all("projects").find(({ commandOf }) => commandOf)!;

posixTest(
  "program: a project's own command comes before the arguments, and an old build is named",
  async () => {
    const folder = folderWith({
      [PROJECTS.manifests[0]!]: "",
      "tool": "#!/bin/sh",
    });
    const [tool, file] = [join(folder, "tool"), join(folder, "main.out")];
    using _path = withVariables({ PATH: folder });
    const start = (bin: string, stale?: string) => {
      const staleBuild = stale && { file: stale, step: "Build it" };
      using _ = replaced<object>(PROJECTS, {
        commandOf: () => ({ bin, args: ["own"], file }),
        staleBuildOf: () => staleBuild,
      });
      return resolveProgram(folder, ["a"]);
    };
    const starting = `starting ${shownPath(file)}`;
    const expected = { bin: tool, args: ["own", "a"], warning: starting };
    assertEquals([start("tool"), start(tool)], [expected, expected]);
    const old = "is older than its source. Build it";
    assertEquals<unknown>(start(tool, file), {
      ...expected,
      staleBuild: { file, step: "Build it" },
      forMaelstrom: undefined,
      warning: `${starting}, which ${old}`,
    });
    assertEquals(
      start(tool, tool).warning,
      `${starting}, whose import ${shownPath(tool)} ${old}`,
    );
    assertEquals((await refusal(() => start("gone"))).includes("gone"), true);
  },
);

posixTest(
  "program: a script gets the root of its imports, and its old caches are removed",
  () => {
    const folder = folderWith({
      "python3": "#!/bin/sh",
      "plain.py": "",
      "own.py": "#!/bin/sh",
    });
    const [python, plain, own] = ["python3", "plain.py", "own.py"]
      .map((name) => join(folder, name)) as [string, string, string];
    using _path = withVariables({ PATH: folder, SHELLS: "1" });
    const calls: string[] = [];
    const start = (bin: string, args?: string[]) => {
      using _ = replaced<object>(PYTHON, {
        importRootOf(_: string, env: Record<string, string>, runner?: string) {
          calls.push(`root ${env["SHELLS"]} ${env["A"]} ${runner === python}`);
          return { env: { ROOT: "r" }, args };
        },
        removeStaleCaches(file: string, env: Record<string, string>) {
          calls.push(`clean ${file === bin} ${env["SHELLS"]} ${env["ROOT"]}`);
        },
      });
      return resolveProgram(bin, ["a"], { A: "2" });
    };
    const rooted = (bin: string, settings = "") => ({
      env: { A: "2", ROOT: "r" },
      warning:
        `starting ${bin} with ROOT=r${settings}, so that it finds its imports`,
      forMaelstrom: "Maelstrom needs that, too",
    });
    assertEquals(start(plain), {
      bin: python,
      args: [plain, "a"],
      ...rooted(plain),
    });
    assertEquals(calls.splice(0), [
      "root 1 2 true",
      "clean true 1 r",
      "clean false 1 r",
    ]);
    assertEquals(start(plain, ["-m", "p"]), {
      bin: python,
      args: ["-m", "p", "a"],
      ...rooted(plain, " -m p"),
    });
    assertEquals(start(own), { bin: own, args: ["a"], ...rooted(own) });
    assertEquals(start(own, ["-m", "p"]), {
      bin: own,
      args: ["a"],
      env: { A: "2" },
    });
  },
);

posixTest("program: a script without its interpreter is refused", async () => {
  const folder = folderWith({ "node.rb": "" });
  using _ = withVariables({ PATH: folder });
  const message = await refusal(() =>
    resolveProgram(join(folder, "node.rb"), [])
  );
  assertEquals(/needs ruby/.test(message), true, message);
});

posixTest(
  "program: source keeps its arguments, and has variables only if there are some",
  () => {
    const folder = folderWith({ "go.mod": "", "main.go": GO });
    for (const env of [undefined, { A: "1" }]) {
      const { source, ...rest } = resolveSourceOrProgram(folder, ["a"], env);
      assertEquals(source?.typed, folder);
      assertEquals(rest, { bin: folder, args: ["a"], ...env && { env } });
    }
  },
);
