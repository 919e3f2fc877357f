/** The commands that a table prints for `gyre.json`, with real programs. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { join } from "node:path";
import { test } from "../../support/permissions.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { ECHO, gyreIn, nodeWith } from "../../support/commands/repository.ts";

test("gyre.json: the printed commands decide a row, and a missing program or handler then fails", () =>
  inFolder({
    "deno.json": "{}",
    "echo.js": ECHO,
    "unique-ids-a.js": nodeWith('{ type: "error", code: 10 }'),
    "unique-ids-b.js": ECHO,
  }, async (cwd) => {
    const gyre = (line: string) => gyreIn(cwd, `${line} --time-limit 0.3`);
    const first = await gyre("test");
    const commands = first.stdout.match(/(?<=^ {2}.*)test .* --save$/gm)!;
    assertEquals(commands.slice(0, 2), [
      "test all --save",
      "test 2 --bin unique-ids-a.js --save",
    ]);
    for (const line of commands.slice(0, 2)) await gyre(line);
    Deno.removeSync(join(cwd, "echo.js"));
    const { code, stdout, stderr } = await gyre("test");
    assertEquals(code, 255);
    match(
      stdout,
      /^1 +echo.js .*can't start\n2 +unique-ids-a.js .*failed.*\n\n/,
    );
    match(stdout, /\n\..echo.js does not exist/);
    match(stdout, /gyre.json:\n.* test 1 --bin PROGRAM --save\n/);
    match(stderr, /^Not in gyre.json: 3a, 3b, .*6c\. To add one: /m);
  }));

test("--save: a broken program keeps its row, and a later program is named", () =>
  inFolder(
    { "deno.json": "{}", "echo.js": `import "./gone.js";\n${ECHO}` },
    async (cwd) => {
      const saving = await gyreIn(cwd, "test all --save");
      match(saving.stderr, /saved challenge 1 /);
      Deno.writeTextFileSync(join(cwd, "kafka.js"), ECHO);
      const { code, stdout, stderr } = await gyreIn(cwd, "test");
      assertEquals(code, 255);
      match(stdout, /^1 +echo.js +doesn't build/);
      match(stderr, /doesn't name: kafka.js\n.* test 5a --bin kafka.js --save/);
    },
  ));
