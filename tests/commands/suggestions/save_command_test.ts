import { assertEquals } from "@std/assert";
import { createSaveCommand } from "../../../lib/commands/suggestions/save_command.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { words } from "../helpers.ts";

Deno.test("save command: a challenge is no argument of the program, wherever it stands", () => {
  for (const line of ["3c --bin .", "--bin . 3c", "3b 3c --bin ."]) {
    const args = words(line);
    const selection = { parsed: parseWithoutHelp(TEST, args), args };
    assertEquals(
      createSaveCommand(selection, "gyre")("3c", "a.py"),
      "gyre test 3c --bin a.py --save",
      line,
    );
  }
});
