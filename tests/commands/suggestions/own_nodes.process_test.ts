/** A search of Gyre's own nodes must not pass for a search of the user's program. */
import { assertEquals } from "@std/assert";
import { searchOfFolder } from "../../../lib/commands/suggestions/folder_search.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { describeOwnNodes } from "../../../lib/commands/sim/own_nodes.ts";
import { programsIn } from "../../../lib/tools/languages/programs.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { words } from "../helpers.ts";

const NODE = "import sys\nfor line in sys.stdin:\n    pass\n";

function inFolder<T>(files: Record<string, string>, run: () => T): T {
  const home = Deno.cwd();
  Deno.chdir(folderWith(files));
  try {
    return run();
  } finally {
    Deno.chdir(home);
  }
}

function lastLineOf(line: string, files: Record<string, string> = {}) {
  const parsed = parseWithoutHelp(SIM, words(line));
  return inFolder(files, () => describeOwnNodes(parsed, "npx gyre sim")?.last);
}

posixTest(
  "own nodes: only a search without the user's code has a notice",
  () => {
    const fact = "These were Gyre's own nodes.";
    const files = { "main.py": NODE };
    assertEquals([
      lastLineOf("-w echo --bin main.py", files),
      lastLineOf("--node a.ts", files),
      lastLineOf("--node a.ts --replay link", files),
      lastLineOf("-w echo", files),
      lastLineOf("-w echo"),
    ], [
      undefined,
      undefined,
      fact,
      `${fact} To test your code: npx gyre sim -w echo --bin main.py`,
      `${fact} To test your code, name a workload, and add --bin PROGRAM.`,
    ]);
  },
);

posixTest(
  "own nodes: the suggested search fits the programs of the folder",
  () => {
    const search = (files: Record<string, string>, workload?: string) =>
      inFolder(files, () => searchOfFolder(workload)?.join(" "));
    assertEquals([
      search({ "main.py": "this is not Python" }, "callbacks"),
      search({ "main.py": NODE }, "kafka-raft"),
      search({ "main.py": `${NODE}# pending_count` }),
      search({ "main.py": NODE }),
      search({ "echo.py": NODE, "kafka.py": NODE }, "echo"),
      search({ "notes.txt": "" }, "echo"),
      search({ "main.py": NODE, "deno.json": '{ "name": "@gyre/node" }' }),
    ], [
      "-w callbacks --bin main.py",
      "-w kafka --bin main.py",
      "-w callbacks --bin main.py",
      "all --bin main.py",
      "all",
      undefined,
      undefined,
    ]);
  },
);

posixTest("own nodes: Gyre doesn't search a huge folder for programs", () => {
  const notes = Array.from({ length: 300 }, (_, i) => [`f${i}/a/b.py`, NODE]);
  const found = inFolder(Object.fromEntries(notes), () => programsIn(".", 10));
  assertEquals(found.length, 5);
});
