/** The dispatcher, and the rewriting of command lines. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { assertEquals } from "@std/assert";
import { runCommandIn } from "../../../lib/commands/dispatcher.ts";
import { withNodeAsBin } from "../../../lib/commands/challenges/node_flag.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { checkTable } from "../../support/commands/check_table.ts";
import { captureConsole, refusal, words } from "../helpers.ts";

posixTest(
  "dispatcher: a command is loaded beside the main module, after its host has agreed",
  async () => {
    const terminal = "lib/tools/report/terminal";
    const folder = folderWith({
      "lib/commands/show/main.mjs":
        "export const main = (args, self) => (console.log(...args, self.file, self.version), 7);",
      [`${terminal}/safe_console.mjs`]:
        'export const guardConsole = () => console.log("guarded");',
      [`${terminal}/unexpected_error.mjs`]:
        "export const reportUncaught = (name) => console.log(name);",
    });
    const host = {
      version: "1",
      main: pathToFileURL(join(folder, "main.mjs")).href,
      self: () => ({ typed: [], file: "file", args: [] }),
    };
    const run = async (line: string, more = {}) => {
      using printed = captureConsole();
      const code = await runCommandIn(words(line), { ...host, ...more });
      return [code, ...printed.lines];
    };
    await checkTable(run, {
      "show a b": [7, "guarded", "gyre show", "a b file 1"],
      "help show a": [7, "guarded", "gyre show", "--help file 1"],
      "help": [undefined],
      "toString": [undefined],
      "": [undefined],
    });
    assertEquals(await run("show", { beforeCommand: () => 2 }), [2]);
  },
);

posixTest(
  "test: each spelling of --node becomes --bin, but not among the program's arguments",
  async () => {
    const file = join(folderWith({ node: "" }), "node");
    const replacedIn = (line: string) => {
      const args = words(line).map((word) => word.replace("FILE", file));
      return withNodeAsBin(parseWithoutHelp(TEST, args), args).join(" ")
        .replaceAll(file, "FILE");
    };
    await checkTable(replacedIn, {
      "--node=FILE": "--bin FILE",
      "-nFILE": "--bin FILE",
      "-n FILE -- --node FILE": "--bin FILE -- --node FILE",
      "-n a.example -n b.example": "-n a.example -n b.example",
      "--bin x -n a.example": "--bin x -n a.example",
    });
    await checkTable((line) => refusal(() => replacedIn(line)), {
      "--bin x -n a.py": "use --bin or -n a.py, not both",
      "--node a.example":
        "--node: a.example does not exist. If it is a node's id, use --nodes",
    });
  },
);
