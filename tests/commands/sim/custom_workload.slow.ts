/** `deno task sim --node` with a module that defines its workload: the example of docs/nodes/recipes.md. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { documented } from "../../support/documented.ts";
import { root } from "../../support/root.ts";
import { runScriptIn } from "../../support/run_script.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { byForm } from "../../support/form.ts";

const directory = temporaryFolder();

/** Returns the documented module. */
function locks(): string {
  return documented("docs/nodes/recipes.md", "// locks.ts\n");
}

function sim(name: string, text: string, ...args: string[]) {
  const file = `${directory}/${name}.ts`;
  Deno.writeTextFileSync(file, text);
  return runScriptIn(
    directory,
    new URL("lib/commands/sim/cli.ts", root),
    "--node",
    file,
    ...args,
  );
}

test("custom workload: the documented lock service passes with --seeds and --twice", async () => {
  const { code, stdout, stderr } = await sim(
    "locks",
    locks(),
    // In about one run of 400, a lost reply leaves all locks taken: undecided.
    ...["--seed", "1", "--seeds", "4", "--ops", byForm("60", "200"), "--twice"],
  );
  assertEquals(code, 0, stdout + stderr);
  assert(/^workload custom +4 /m.test(stdout), stdout);
  assert(/^custom acquire +[1-9]/m.test(stdout), stdout);
  assert(/^custom release +[1-9]/m.test(stdout), stdout);
});

test("custom workload: a lock service without mutual exclusion fails, also after shrinking", async () => {
  const wrong = locks().replace("if (holder === free) ", "");
  assert(wrong !== locks());
  const { code, stdout } = await sim(
    "open",
    wrong.replace("throw new RpcError", "new RpcError"),
    ...["--seed", "1", "--faults", "none"],
  );
  assertEquals(code, 1, stdout);
  assert(
    /^Seed 1 fails: exclusive: lock \d was held by /m.test(stdout),
    stdout,
  );
  const [, shrunk] = stdout.split("\nSmallest failing run: ");
  assert(
    /c\d → n\d +acquire lock "lock \d"[^]*acquire_ok token "c\d \d+"/.test(
      shrunk!,
    ),
    shrunk,
  );
  const [, again] = /Repeat: .* sim --node \S+ (.*)$/m.exec(shrunk!)!;
  const second = await sim(
    "open again",
    wrong.replace("throw new RpcError", "new RpcError"),
    ...again!.split(" "),
  );
  assertEquals(second.code, 1, second.stdout);
  assertStringIncludes(second.stdout, " fails: exclusive: lock ");
});

/** A module whose check fails if its operations don't start at 0 in each run. */
const counting = (workload: string) => `
export const setUp = (node) => node.on("count", ({ body }) => ({ value: body.count }));
const create = () => {
  let count = 0;
  return {
    generate: () => ({ f: "count", value: count++ }),
    request: ({ value }) => ({ type: "count", count: value }),
    check(history) {
      const first = Math.min(...history.map(({ value }) => value));
      const outcome = first === 0 ? "pass" : "fail";
      return [{ check: "first", outcome, text: "began at " + first }];
    },
  };
};
export const workload = ${workload};`;

test("custom workload: a function as `workload` creates new state for each run", async () => {
  const options = [
    "--seeds",
    "4",
    "--ops",
    "50",
    "--faults",
    "none",
    "--shrink-seconds",
    "0",
  ];
  const [own, shared] = await Promise.all([
    sim("own state", counting("create"), ...options),
    sim("shared state", counting("create()"), ...options),
  ]);
  assertEquals(own.code, 0, own.stdout + own.stderr);
  assertEquals(shared.code, 1);
  assertStringIncludes(shared.stdout, "first: began at ");
});

test("custom workload: an incomplete workload is refused, and --workload has precedence", async () => {
  const [incomplete, none, other] = await Promise.all([
    sim(
      "incomplete",
      locks().replace("  check(history) {", "  chek(history) {"),
    ),
    sim("none", locks().replace("export const workload", "const workload")),
    sim("other", locks(), "--workload", "echo", "--ops", "10", "--seed", "1"),
  ]);
  assertEquals([incomplete.code, none.code, other.code], [2, 2, 1]);
  assertStringIncludes(
    incomplete.stderr,
    "Invalid 'workload' export: 'workload.check' must be a function",
  );
  assertStringIncludes(
    none.stderr,
    "it exports no 'workload': use --workload NAME",
  );
  assertStringIncludes(other.stdout, "Seed 1: workload echo, ");
});
