import { readFileSync } from "node:fs";
import { assert, assertStringIncludes } from "@std/assert";
import { shellCommand } from "../../../lib/commands/suggestions/typed_command.ts";
import { printTable } from "../../../lib/commands/table/print_table.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import fc from "../../support/fast_check.ts";
import { folderWith } from "../../support/languages/fakes.ts";
import { testInOwnProcess, workingIn } from "../../support/own_process.ts";
import { MARK, VALUES } from "../../support/report/secret_values.ts";
import { pathsIn } from "../../support/report/served.ts";
import { resultWith } from "../../support/results.ts";
import { captureConsole } from "../helpers.ts";

testInOwnProcess(
  import.meta,
  "a stored table has no value of --env, of gyre.json or of a script",
  async () => {
    const folder = folderWith();
    using _cwd = workingIn(folder);
    using _console = captureConsole();
    await fc.assert(
      fc.property(VALUES, VALUES, VALUES, (TYPED, SAVED, STATED) => {
        const args = ["1", "2", "--env", `TYPED=${TYPED}`];
        const failure = (name: string, value: string) =>
          resultWith("invalid", {
            lines: [shellCommand("gyre", [...args, `--env=${name}=${value}`])],
          });
        const origin = { file: "test.sh", line: 1 };
        const rows = [
          {
            id: "1",
            program: "a",
            saved: { env: { SAVED } },
            result: failure("SAVED", SAVED),
          },
          {
            id: "2",
            program: "b",
            stated: { args: [], env: { STATED }, origin },
            result: failure("STATED", STATED),
          },
        ];
        const selection = {
          parsed: parseWithoutHelp(TEST, args),
          args,
          saved: { path: "gyre.json" },
        };
        const plan = { ids: ["1", "2"], named: [], unlisted: [], unsaved: [] };
        printTable({ gyre: "gyre" }, selection as never, plan, rows, []);
      }),
    );
    const tables = pathsIn(folder).filter((path) => path.endsWith(".txt"));
    assert(tables.length > 0);
    for (const path of tables) {
      const text = readFileSync(folder + path, "utf8");
      assertStringIncludes(text, "TYPED=[hidden]");
      assert(!text.includes(MARK), text);
    }
  },
);
