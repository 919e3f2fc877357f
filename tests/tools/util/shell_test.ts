/** The quotes in printed commands. `deno task verify first-steps` gives such commands to real shells. */
import { assertEquals } from "@std/assert";
import { quotedForWindows } from "../../../lib/tools/util/shell.ts";

Deno.test("a word for Windows gets only the quotes that cmd and PowerShell need", () => {
  const words = {
    ".\\3c\\más.py": ".\\3c\\más.py",
    "--only-ops": "--only-ops",
    "": '""',
    "--": '"--"',
    "-x.y": '"-x.y"',
    "1,4-7": '"1,4-7"',
    "C:\\it's (x86) & more": `"C:\\it's (x86) & more"`,
    "my node\\": '"my node\\\\"',
    "100%": '"100%"',
    "a b\\$HOME": 'a" "b"\\$"HOME',
    "a%PATH%": 'a"%"PATH"%"',
  };
  for (const [word, typed] of Object.entries(words)) {
    assertEquals(quotedForWindows(word), typed);
  }
});

Deno.test("a word without a common spelling stays text in both shells of Windows", () => {
  assertEquals(quotedForWindows("a$(calc)"), '"a`$(calc)"');
  assertEquals(quotedForWindows("$a"), '"`$a"');
  assertEquals(quotedForWindows('a" & calc `'), '"a"" & calc ``"');
  assertEquals(quotedForWindows("a”; calc"), '"a`”; calc"');
});
