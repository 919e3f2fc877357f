/** `gyre test` in real time: verdicts, faults and signals. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import { test } from "../../support/permissions.ts";
import { everyNth } from "../../support/form.ts";
import {
  gyreTest,
  nodeArguments,
  startGyreTest,
  verdictOf,
} from "../../support/runner/program.ts";

const posix = Deno.build.os !== "windows";
const BRIEFLY = "--node-count 2 --rate 20 --time-limit 1 --recovery-time 1";

test("the verdicts on correct and incorrect nodes match Maelstrom's", async () => {
  const expected = {
    "echo/correct": "valid",
    "echo/wrong-value": "invalid",
    "echo/prints-at-start": "none",
    "g-set/repeats-everything": "valid",
    "broadcast/wrong-field": "invalid",
  };
  await Promise.all(
    everyNth(4, Object.entries(expected)).map(async ([name, verdict]) => {
      const { verdict: actual, output } = await verdictOf(name, BRIEFLY);
      assertEquals(actual, verdict, `${name}: ${output}`);
    }),
  );
});

test("64-bit integers pass between nodes and to clients unchanged", async () => {
  const { code, stdout } = await gyreTest([
    ...["-w", "unique-ids", ...BRIEFLY.split(" ")],
    ...nodeArguments("long-ids"),
  ]);
  assertEquals(code, 0, stdout);
  assertStringIncludes(stdout, " ids are different.");
});

test({
  name: "--nemesis causes each kind of fault, and the report shows it",
  ignore: !posix,
  fn: async () => {
    const options =
      "-w echo --node-count 3 --rate 20 --time-limit 3 --nemesis partition,kill,pause --nemesis-interval 1";
    const { code, stdout } = await gyreTest(
      [...options.split(" "), ...nodeArguments("none")],
      (directory) => {
        const report = join(directory, "store/latest/index.html");
        const html = Deno.readTextFileSync(report);
        for (const kind of ["partition", "kill", "pause"]) {
          assertStringIncludes(html, `<title>${kind}</title>`);
        }
      },
    );
    assertEquals(code, 0, stdout);
  },
});

/** Whether a process exists. */
function isRunning(pid: number): boolean {
  try {
    Deno.kill(pid, "SIGCONT");
    return true;
  } catch {
    return false;
  }
}

for (const signal of ["SIGINT", "SIGKILL"] as const) {
  test({
    name:
      `no process survives ${signal}, even if it ignores all signals and the end of its input`,
    ignore: !posix,
    fn: async () => {
      const { child, remove } = startGyreTest([
        ...["-w", "echo", "--node-count", "1", "--log-stderr"],
        ...nodeArguments("stay"),
      ]);
      let stderr = "";
      const decoder = new TextDecoder();
      for await (const chunk of child.stderr) {
        stderr += decoder.decode(chunk);
        if (/pids \d+ \d+\n/.test(stderr)) break;
      }
      const pids = /pids (\d+) (\d+)/.exec(stderr)!.slice(1).map(Number);
      assert(pids.every(isRunning));
      child.kill(signal);
      const { code } = await child.status;
      const stdout = await new Response(child.stdout).text();
      if (signal === "SIGINT") {
        assertEquals(
          [code, stdout.split("\n")[0]],
          [2, "No verdict: interrupted."],
        );
      }
      while (pids.some(isRunning)) {
        await new Promise((done) => setTimeout(done, 10));
      }
      remove();
    },
  });
}
