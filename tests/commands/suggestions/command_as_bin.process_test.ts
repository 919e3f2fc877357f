/** A command in `--bin` gets the form that works. */
import { assertEquals, assertThrows } from "@std/assert";
import { join } from "node:path";
import { REPLAY } from "../../../lib/commands/replay/flags.ts";
import { readProgramWords } from "../../../lib/commands/program/program_words.ts";
import { refuseCommandAsBin } from "../../../lib/commands/suggestions/command_as_bin.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { folderWith, withVariables } from "../../support/languages/fakes.ts";
import { GO, PYTHON } from "../../support/commands/folder.ts";
import { testInOwnProcess, workingIn } from "../../support/own_process.ts";

const SCRIPT = "#!/bin/sh\n";
const TOOLS = ["python3", "python3.9", "go", "sh", "npm"];

/** Calls a function in a project, with only `TOOLS` in the PATH. */
function inProject(use: (folder: string) => void): void {
  const folder = folderWith({
    ...Object.fromEntries(TOOLS.map((name) => [`tools/${name}`, SCRIPT])),
    ".venv/bin/python": SCRIPT,
    "node.sh": SCRIPT,
    "my node": SCRIPT,
    "main.py": PYTHON,
    "app/main.go": GO,
  });
  using _cwd = workingIn(folder);
  using _path = withVariables({ PATH: join(folder, "tools") });
  use(folder);
}

testInOwnProcess(
  import.meta,
  "--bin: a command is split into a program and arguments that work in any folder",
  () =>
    inProject((folder) => {
      const forms: Record<string, string[] | undefined> = {
        "./node.sh --mode app": ["./node.sh", "--mode", "app"],
        "'./my node' 'a b' ./app": ["./my node", "a b", `${folder}/app`],
        "python3 main.py -x": ["main.py", "-x"],
        "python3 -u main.py": [
          `${folder}/tools/python3`,
          "-u",
          `${folder}/main.py`,
        ],
        ".venv/bin/python main.py": ["main.py"],
        "python3.9 main.py": [`${folder}/tools/python3.9`, `${folder}/main.py`],
        "sh node.sh": [`${folder}/tools/sh`, `${folder}/node.sh`],
        "go run ./app -x": ["./app", "-x"],
        "my node": undefined,
        "missing --mode": undefined,
        "python3": undefined,
        "python3 missing.py": undefined,
        "sh ./missing": undefined,
        "python3 -m main": undefined,
        "npm start": undefined,
        "./node.sh | tee log": undefined,
        "A=1 B=2": undefined,
      };
      for (const [bin, expected] of Object.entries(forms)) {
        const words = readProgramWords(bin);
        assertEquals(
          [bin, words && [words.bin, ...words.args]],
          [bin, expected],
        );
      }
      using _ = workingIn("app");
      assertEquals(readProgramWords("go run -race -- -x"), {
        bin: ".",
        args: ["-x"],
        env: {},
      });
    }),
);

testInOwnProcess(
  import.meta,
  "--bin: the corrected command keeps the user's options and arguments",
  () =>
    inProject(() => {
      const bin = "A=1 ./node.sh --mode fast";
      const args = ["1", `--bin=${bin}`, "--seed", "2", "--", "last"];
      assertThrows(
        () =>
          refuseCommandAsBin(bin, {
            start: "gyre test",
            flags: TEST.flags,
            args,
          }),
        UsageError,
        "\n  gyre test 1 --seed 2 --bin ./node.sh --env 'A=1' -- --mode fast last",
      );
      // gyre replay has no --env, so no form works.
      refuseCommandAsBin(bin, {
        start: "gyre replay",
        flags: REPLAY.flags,
        args,
      });
    }),
);
