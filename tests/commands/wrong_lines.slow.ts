/** No error names an option that the user didn't type, unless it suggests one. */
import { assert, assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { outcome } from "../support/outcome.ts";
import { test } from "../support/permissions.ts";
import { inFolder } from "../support/commands/folder.ts";
import { everyNth } from "../support/form.ts";

const SCRIPT = fileURLToPath(new URL("wrong_lines.ts", import.meta.url));
const NODE = "#!/bin/sh\nread line\n";
const OPTION = /(?<![\w-])--?[a-z][a-z-]*/g;
/** Advice, a command to copy, or the note that says what gyre.json adds. */
const SUGGESTION =
  /(did you mean|try|add|(?<!-)needs|as in|, use|name a) .*|^ +gyre .*|with gyre\.json, .*|To add one: .*/gm;

function saved(entry: object): Record<string, string> {
  const challenges = { "3c": { bin: "broadcast.sh", ...entry } };
  return {
    "broadcast.sh": NODE,
    "gyre.json": JSON.stringify({ challenges }),
  };
}

const FOLDERS = {
  "no program": {},
  "one program": { "broadcast.sh": NODE },
  "a missing program in gyre.json": saved({ bin: "gone.js" }),
  "a wrong value in gyre.json": saved({ options: { rate: "fast" } }),
  "a count for ids in gyre.json": saved({ options: { nodes: 3 } }),
};

// The short form takes the folder in which an error can also come from gyre.json.
// `right_program.slow.ts` and `picking/` test the errors of a folder without a program.
for (const [name, files] of everyNth(5, Object.entries(FOLDERS), 3)) {
  test(`with ${name}, errors name only options that were typed, or suggest one`, () =>
    inFolder(files, async (cwd) => {
      const ended = await outcome([Deno.execPath(), "run", "-A", SCRIPT], {
        cwd,
      });
      assertEquals(ended.code, 0, ended.stderr);
      const errors = Object.entries<string>(JSON.parse(ended.stdout));
      assert(errors.length > 1000);
      const wrong = errors.filter(([line, error]) =>
        error.replaceAll(SUGGESTION, "").match(OPTION)
          ?.some((option) => !line.split(" ").includes(option))
      );
      assertEquals(wrong.slice(0, 5), []);
    }));
}
