/** A search of Gyre's own nodes must not pass for a search of the user's program. */
import { assertEquals } from "@std/assert";
import { needsBin } from "../../../lib/commands/sim/arguments.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { describeOwnNodes } from "../../../lib/commands/sim/own_nodes.ts";
import { programsIn } from "../../../lib/tools/languages/programs.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { testInOwnProcess, workingIn } from "../../support/own_process.ts";
import { words } from "../helpers.ts";

const NODE = "import sys\nfor line in sys.stdin:\n    pass\n";

function inFolder<T>(files: Record<string, string>, run: () => T): T {
  using _ = workingIn(folderWith(files));
  return run();
}

function lastLineOf(line: string, files: Record<string, string> = {}) {
  const parsed = parseWithoutHelp(SIM, words(line));
  return inFolder(files, () => describeOwnNodes(parsed)?.last);
}

testInOwnProcess(
  import.meta,
  "own nodes: only a search without the user's code has a notice",
  () => {
    const fact = "These were Gyre's own nodes.";
    const files = { "main.py": NODE };
    assertEquals([
      lastLineOf("-w echo --bin main.py", files),
      lastLineOf("--node a.ts", files),
      lastLineOf("--node a.ts --replay link", files),
      lastLineOf("-w echo"),
    ], [
      undefined,
      undefined,
      fact,
      `${fact} To test your code, name a workload, and add --bin PROGRAM.`,
    ]);
  },
);

testInOwnProcess(
  import.meta,
  "own nodes: in a folder with a program, a search tests that program",
  () => {
    const program = { "main.py": NODE };
    const cases: [string, Record<string, string>, boolean][] = [
      ["-w callbacks", program, true],
      ["--seeds 3", program, true],
      ["-w echo --twice", program, true],
      ["-w callbacks", { "main.py": "this is not Python" }, true],
      ["-w echo", { "echo.py": NODE, "kafka.py": NODE }, true],
      ["-w kafka-raft", program, false],
      ["--replay link", program, false],
      ["--node a.ts", program, false],
      ["-w echo", { "notes.txt": "" }, false],
      [
        "-w echo",
        { ...program, "deno.json": '{ "name": "@gyre/node" }' },
        false,
      ],
    ];
    for (const [line, files, expected] of cases) {
      const parsed = parseWithoutHelp(SIM, words(line));
      assertEquals(
        inFolder(files, () => needsBin(parsed)),
        expected,
        `${line} with ${Object.keys(files)}`,
      );
    }
  },
);

posixTest(
  "own nodes: Gyre doesn't search a huge folder for programs",
  () => {
    const notes = Array.from({ length: 300 }, (_, i) => [`f${i}/a/b.py`, NODE]);
    const found = programsIn(folderWith(Object.fromEntries(notes)), 10);
    assertEquals(found.length, 5);
  },
);
