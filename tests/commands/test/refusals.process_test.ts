/** Command lines that `gyre test` refuses before it starts a program. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { main } from "../../../lib/commands/test/main.ts";
import { test } from "../../support/permissions.ts";
import { runMain } from "../../support/run_script.ts";

const REFUSALS = {
  "broadcast": "'broadcast' is no challenge: did you mean -w broadcast?",
  "everything": "'everything' is no challenge: write all, or a list",
  "--samples task echo": "no challenge: arguments for the program follow",
  "-w echo --save": "--save needs a challenge",
  "1 --watch --save": "use --save first, and then --watch",
  "1 --node a.js --node b.js": "use --node b.js or --node a.js, not both",
  "1 --bin DENO --real-time --virtual-time":
    "use --real-time or --virtual-time, not both",
};

for (const [line, message] of Object.entries(REFUSALS)) {
  test(`gyre test ${line} is refused`, async () => {
    const args = line.split(" ").map((arg) =>
      arg === "DENO" ? Deno.execPath() : arg
    );
    const { code, stderr } = await runMain(main, ...args);
    assertStringIncludes(stderr, message);
    assertEquals(code, 254);
  });
}
