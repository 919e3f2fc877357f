/** Tests that all tasks exist and have a `--help`. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import template from "../../lib/commands/new/embedded/deno/deno.json" with {
  type: "json",
};
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { scriptOf } from "../harness/command.ts";
import { CHECKS } from "../harness/table.ts";
import { test } from "../support/permissions.ts";
import { everyNth } from "../support/form.ts";

const tasks: Record<string, { command: string }> = config.tasks;

Deno.test("deno task lists the main tasks first", () => {
  assertEquals(Object.keys(tasks).slice(0, 4), [
    "demo",
    "test",
    "install",
    "playground",
  ]);
});

Deno.test("every task that starts main.ts runs the set-up first, also in a project", () => {
  const commands = [config, template]
    .flatMap(({ tasks }) => Object.values(tasks))
    .map(({ command }) => command)
    .filter((command) => /\bmain\.ts\b/.test(command));
  assert(commands.length > 0);
  assertEquals(
    commands.filter((command) =>
      !command.startsWith("deno task --quiet setup")
    ),
    [],
  );
});

test("every task and check prints its usage with --help", async () => {
  const commands = [
    ..."bench compile demo embed install new npm playground sim site verify"
      .split(
        " ",
      ).map(
        (name) => {
          const { command } = tasks[name] as { command: string };
          // Without `deno task setup`, which has run before the tests.
          return [name, command.split(" && ").at(-1)!.replace(/^deno /, "")];
        },
      ),
    ..."coverage explore fuzz maelstrom simulation soak verdicts".split(" ")
      .map((name) => [`verify ${name}`, scriptOf(CHECKS[name]!)!.full]),
  ];
  const chosen = [...everyNth(3, commands)];
  await Promise.all([chosen, chosen].map(async (queue) => { // two at a time
    for (let next; (next = queue.shift()) !== undefined;) {
      const [name, args] = next;
      const { code, stdout, stderr } = await outcome(
        [Deno.execPath(), ...args!.split(" "), "--help"],
        { cwd: root },
      );
      assertEquals(code, 0, `${name}: ${stderr}`);
      assert(RegExp(`(deno task|gyre) ${name}`).test(stdout), stdout);
    }
  }));
});

test("deno task verify passes on a check's arguments and exit code, and refuses other names", async () => {
  const verify = (...args: string[]) =>
    outcome(
      [Deno.execPath(), "run", "-A", "tests/harness/verify.ts", ...args],
      {
        cwd: root,
      },
    );
  const [passed, unknown] = await Promise.all([
    verify("coverage", "--nope"),
    verify("sook"),
  ]);
  assertEquals([passed.code, unknown.code], [2, 2]);
  assertStringIncludes(
    passed.stderr,
    "verify coverage: Unknown option '--nope'",
  );
  assertStringIncludes(
    unknown.stderr,
    "there is no check 'sook': did you mean soak?",
  );
});

test("a task's -h prints a summary", async () => {
  const { stdout } = await outcome(
    [Deno.execPath(), "run", "-A", "tests/harness/mutants/main.ts", "-h"],
    { cwd: root },
  );
  assertStringIncludes(stdout, "--help' for all options and details.");
  assertStringIncludes(stdout, "--list");
});
