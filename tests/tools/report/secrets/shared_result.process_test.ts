/** Gyre's own commands have no values of `--env` outside the terminal. */
import { assertEquals, assertMatch } from "@std/assert";
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";
import { shareResult } from "../../../../lib/tools/report/secrets/shared_result.ts";
import { TimedLogs } from "../../../../lib/tools/report/store/timed_logs.ts";
import { errorResult } from "../../../../lib/tools/report/terminal/command_result.ts";
import { diagnosedResult } from "../../../../lib/tools/report/terminal/result_text.ts";
import { Hider } from "../../../../lib/testing/util/secrets.ts";
import { quoted } from "../../../../lib/tools/util/shell.ts";
import { test } from "../../../support/permissions.ts";
import { storedIn } from "../../../support/results.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { sim } from "../../../support/search/fake_sim.ts";

const WRONG = () => () => ({ echo: "wrong" });

test("a shared result has no value in any of its commands, and the original keeps them", async () => {
  const { result, options } = await testProgram("1 --time-limit 0.1", WRONG);
  const resultWith = (value: string) => {
    const args = ["1", "--env", `A=${value}`];
    const command = `gyre sim ${args.map(quoted).join(" ")}`;
    const json = diagnose({
      result,
      options,
      grading: { command: "", challenge: undefined, strict: false },
      durationMs: 0,
      logs: new TimedLogs(),
      invocation: { startedMs: 0 },
      search: {
        verdict: "Seed 1 fails",
        opening: [`Try: ${command}`],
        remarks: [{ kind: "unchecked", text: `Or: ${command}` }],
      },
    });
    const verdict = {
      ...diagnosedResult(json),
      repeat: command,
      forLines: args,
      otherCommands: { sim: args },
      stored: { ...storedIn("run"), nextSteps: { sim: args, show: [] } },
    };
    return { ...errorResult("unknown", "", ""), verdict };
  };
  const asJson = (value: unknown) => JSON.parse(JSON.stringify(value));
  const original = resultWith("it's");
  // This hider knows no value, so nothing depends on recognizing one.
  const shared = shareResult(original, new Hider([]));
  assertEquals(asJson(shared), asJson(resultWith("[hidden]")));
  assertEquals(original, resultWith("it's"));
});

/** Its ids repeat after a crash. */
const forgetful: FakeProgram = (node) => {
  let count = 0;
  return () => ({ id: `${node.id}-${count++}` });
};

test("the commands that a search suggests have their values only on the terminal", async () => {
  const line = "2 --bin BIN --seed 3 --seeds 1 --faults crash --env A=Z_q9";
  const { text, files } = await sim(line, forgetful);
  const suggestion = (value: string) =>
    RegExp(`without added faults: .*A=${value}`);
  assertMatch(text, suggestion("Z_q9"));
  assertMatch(files.join("\n"), suggestion("\\[hidden]"));
  assertEquals(files.filter((file) => file.includes("Z_q9")), []);
});
