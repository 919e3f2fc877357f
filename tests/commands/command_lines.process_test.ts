/** The dispatcher, the rewriting of command lines, and the rows that a verdict gets in a watch. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { assertEquals } from "@std/assert";
import {
  openingRows,
  shortStoryRows,
} from "../../lib/commands/shared/challenges/verdict_rows.ts";
import { runCommandIn } from "../../lib/commands/shared/dispatcher.ts";
import { withNodeAsBin } from "../../lib/commands/shared/challenges/node_flag.ts";
import { TEST } from "../../lib/commands/shared/test_options/flags.ts";
import { BRIEF } from "../../lib/tools/report/story/style.ts";
import { parseWithoutHelp } from "../../lib/util/command_line.ts";
import { resultWith, storedIn } from "../support/results.ts";
import { folderWith, posixTest } from "../tools/languages/fakes.ts";
import { checkTable } from "./check_table.ts";
import { captureConsole, refusal, words } from "./helpers.ts";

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

const STYLE = { ...BRIEF, columns: 80 };

posixTest(
  "watch: an opening stays whole if it fits above the details, and is wrapped only in a watch",
  () => {
    const result = resultWith("valid", { lines: [..."abcd"], repeat: "again" });
    const rowsWithin = (rows: number) => openingRows(result, { rows }, STYLE);
    assertEquals(rowsWithin(5), [..."abcd"]);
    assertEquals(rowsWithin(4), ["a", "b", "    … 2 more lines"]);
    const long = resultWith("valid", { lines: ["word ".repeat(20).trim()] });
    assertEquals(
      [undefined, 9].map((rows) => openingRows(long, { rows }, STYLE).length),
      [1, 2],
    );
  },
);

posixTest(
  "watch: a command that is too long for the details is left out, unless it repeats a search",
  () => {
    const [repeat, stored] = ["x".repeat(80), storedIn("run")];
    const details = (changes: object) =>
      shortStoryRows(resultWith("invalid", changes), 9, STYLE);
    const place = "Details: run/index.html";
    assertEquals(details({ stored, repeat: "a" }), [`${place}    Repeat: a`]);
    assertEquals(details({ stored, repeat }), [place]);
    assertEquals(details({ repeat }), [`Repeat: ${repeat}`]);
    assertEquals(details({ stored, repeat, search: {} }), [
      place,
      `Repeat: ${repeat}`,
    ]);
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
