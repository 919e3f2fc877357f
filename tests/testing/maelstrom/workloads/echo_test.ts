/** The workload `echo`. */
import { assertEquals } from "@std/assert";
import {
  echoTest,
  echoWorkload,
} from "../../../../lib/testing/maelstrom/workloads/echo.ts";
import { draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf } from "../../../support/checkers/history.ts";
import { assertNoProblems } from "../../../support/checkers/problems.ts";

Deno.test("echo workload: a simulation numbers its texts, and a test draws them", () => {
  assertEquals(echoWorkload.generate(draws(), 3, []), {
    f: "echo",
    value: "please echo 3",
  });
  assertEquals(echoTest().generate(draws(0.5), 3, []), {
    f: "echo",
    value: "Please echo 64",
  });
});

Deno.test("echo workload: only a simulation excuses the error of a malformed request", () => {
  const history = historyOf([{ f: "echo", status: "fail", code: 12 }]);
  assertNoProblems(echoWorkload.check(history));
  assertEquals(echoTest().check(history)[0]?.kind, "unavailable");
});

Deno.test("echo workload: the summary counts the replies", () => {
  const echo = { f: "echo" };
  assertEquals(
    echoTest().summary!(
      historyOf([echo, { ...echo, final: true }, { ...echo, status: "info" }]),
    ),
    "the reply is correct",
  );
  assertEquals(
    echoTest().summary!(historyOf([echo, echo])),
    "all 2 replies are correct",
  );
});
