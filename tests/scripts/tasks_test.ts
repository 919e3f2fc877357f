/** Tests that all tasks exist and have a `--help`. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import { outcome } from "../command.ts";
import { root } from "../process.ts";

/** Tasks that run Deno's own tools. */
const OF_DENO = "check fmt lint ok test test:npm test:playground";
/** Scripts of the project. `start` is tested in `binary_test.ts`, `setup` takes no options. */
const SCRIPTS = "bench compile coverage demo explore fuzz " +
  "maelstrom mutants new npm playground runs sim site soak";

const tasks: Record<string, string | { command: string }> = config.tasks;

Deno.test("deno.json has all tasks", () => {
  const names = `${OF_DENO} setup start ${SCRIPTS}`.split(" ");
  assertEquals(names.filter((name) => !(name in tasks)), []);
});

Deno.test("every task prints its usage with --help", async () => {
  const names = SCRIPTS.split(" ");
  await Promise.all([names, names].map(async (queue) => { // two at a time
    for (let name; (name = queue.shift()) !== undefined;) {
      // Without `deno task setup`, which has run before the tests.
      const [deno, ...args] = (tasks[name] as { command: string }).command
        .split(" && ").at(-1)!
        .split(" ");
      assertEquals(deno, "deno");
      const { code, stdout, stderr } = await outcome(
        [Deno.execPath(), ...args, "--help"],
        { cwd: root },
      );
      assertEquals(code, 0, `${name}: ${stderr}`);
      assert(RegExp(`(deno task|gyre) ${name}`).test(stdout), stdout);
    }
  }));
});

Deno.test("removed options are accepted with a message that they have no effect", async () => {
  for (
    const [script, args, told] of [
      ["scripts/mutants.ts", "--suite core --list", "--suite has no effect"],
      ["bench/main.ts", "steady --help", "no effect: steady"],
    ] as const
  ) {
    const { code, stderr } = await outcome(
      [Deno.execPath(), "run", "-A", script, ...args.split(" ")],
      { cwd: root },
    );
    assertEquals(code, 0, stderr);
    assertStringIncludes(stderr, told);
  }
});
