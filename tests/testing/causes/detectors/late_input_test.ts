import { assert, assertEquals } from "@std/assert";
import { ALL_RULES } from "../../../../lib/testing/causes/rules/programs.ts";
import { findLateInput } from "../../../../lib/testing/causes/detectors/late_input.ts";
import type { Subject } from "../../../../lib/testing/causes/messages/subject.ts";
import {
  errorBody,
  LOST,
  present,
  Run,
  type Script,
} from "../../../support/explain/scripted_run.ts";

/** n0 gets a read at 500 ms, and answers only after its next input. */
function stall(
  script?: Script,
  {
    inputMs = 2000,
    replyMs = 2000,
    sender = "c2",
    quickType = "read",
    reply = {},
  } = {},
): Subject {
  const run = new Run();
  run.call("c1", "n0", { type: quickType });
  script?.(run);
  const request = run.at(500).ask("c1", "n0", { type: "read" });
  run.at(inputMs).ask(sender, "n0");
  run.at(replyMs).reply(request, reply);
  return run.subject();
}

const isFound = (script?: Script, options = {}) =>
  findLateInput(stall(script, options)) !== undefined;

Deno.test("a node reads late if it idles for a second, and replies right after a client's input", () => {
  assertEquals(present(findLateInput(stall()), stall()), {
    words:
      'n0 acted on a line only when the next one came: it got "read" at 500 ms, and replied 1500 ms later, right after its next input',
    marks: ["reply: n0>c1 read_ok"],
    blame: {},
  });
  assertEquals(
    [1499, 1500].filter((ms) =>
      isFound(undefined, { inputMs: ms, replyMs: ms })
    ),
    [1500],
  );
  assertEquals(
    [1999, 2099, 2100].filter((replyMs) => isFound(undefined, { replyMs })),
    [2099],
  );
  assert(!isFound(undefined, { sender: "n1" }));
});

Deno.test("late input needs a success of a type that is otherwise quick, and a complete trace", () => {
  assert(
    !isFound((run) => run.call("n1", "n2", { type: "read" }), {
      quickType: "add",
    }),
  );
  assert(!isFound(undefined, { reply: errorBody(11) }));
  assert(!findLateInput({ ...stall(), isTruncated: true }));
});

Deno.test("late input is reported only in a run that failed", () => {
  const { find } = ALL_RULES["late-input"];
  assert(find(stall()));
  assert(!find({ ...stall(), problem: { check: "" } }));
});

Deno.test("a node that was active or disturbed in the last second was not idle", () => {
  assert(!isFound((run) => run.at(1001).send("n1", "n0")));
  assert(!isFound((run) => run.at(1001).send("n0", "n1")));
  assert(!isFound((run) => run.at(1001).fault("pause", "n0")));
  assert(isFound((run) => run.at(1000).send("n0", "n1")));
  assert(isFound((run) => run.at(1950).ask("n1", "n2")));
});

Deno.test("a node with an unanswered RPC had a reason to wait", () => {
  assert(!isFound((run) => run.ask("n0", "n1")));
  assert(!isFound((run) => run.reply(run.ask("n0", "n1"), {}, LOST)));
  assert(isFound((run) => run.call("n0", "n1")));
  assert(isFound((run) => run.at(2000).ask("n0", "n1")));
});

Deno.test("unbuffered reading is advised if the request came within 100 ms of another line", () => {
  const advise = (ms: number, dest = "n0") =>
    findLateInput(stall((run) => run.at(ms).send("n1", dest)))?.remedy;
  assertEquals([400, 401, 500, 501].filter((ms) => advise(ms)), [401, 500]);
  assertEquals(
    [advise(500), advise(500, "n2")],
    [{ kind: "read-unbuffered" }, undefined],
  );
});
