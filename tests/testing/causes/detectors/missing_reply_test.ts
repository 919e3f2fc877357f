import { assert, assertEquals } from "@std/assert";
import {
  explainMissingReply,
  findUnansweredRequest,
} from "../../../../lib/testing/causes/detectors/missing_reply.ts";
import { type Handler, timeOut } from "../../../support/explain/timeout.ts";
import {
  errorBody,
  LOST,
  play,
  present,
  Run,
  tell,
  upTo,
} from "../../../support/explain/scripted_run.ts";

const find = (handle: Handler) => explainMissingReply(timeOut(handle));
const WAITING =
  'n0 got "read" at 10 ms, and never answered. Meanwhile, the node sent "tell" to n1, and';

Deno.test("the unanswered request is the node's last in the set-up, the first final one, or the problem's", () => {
  const run = new Run();
  run.operation({ f: "add" });
  run.operation({ f: "read", final: true, unanswered: "timeout" });
  run.ask("c9", "n0", { type: "init" }, { travelMs: Infinity });
  run.ask("c9", "n1");
  run.send("c9", "n0");
  run.ask("n1", "n0");
  const findType = (problem: object) =>
    findUnansweredRequest(run.subject({ operations: [0], ...problem }))?.body
      .type;
  assertEquals(findType({ kind: "no-set-up", nodes: ["n0"] }), "init");
  assertEquals(findType({ kind: "no-final-read" }), "read");
  assertEquals(
    [{}, { operations: [] }, { kind: "no-set-up" }].filter(findType),
    [],
  );
  assertEquals(
    explainMissingReply(run.subject({ kind: "no-set-up", nodes: ["n0"] })),
    undefined,
  );
});

Deno.test("a lost reply explains a timeout, but one that arrived doesn't", () => {
  const subject = timeOut((run, request) => run.reply(request, {}, LOST));
  assertEquals(present(explainMissingReply(subject), subject), {
    words: 'n0 sent "read_ok" to c1, but that message was lost in a partition',
    marks: ["reply: n0>c1 read_ok"],
    blame: {},
  });
  assert(
    !find((run, request) => {
      run.ask("n0", "n1");
      run.reply(request);
    }),
  );
});

Deno.test("a node is silent if a complete trace has no message from it after the request", () => {
  const subject = timeOut(
    (run) => run.send("n1", "n0"),
    play((run) => run.at(10).send("n0", "n1")),
  );
  assertEquals(
    tell(explainMissingReply(subject)),
    'n0 got "read" at 10 ms, and sent nothing afterwards',
  );
  assert(!explainMissingReply({ ...subject, isTruncated: true }));
  assert(!find((run) => run.send("n0", "n1")));
});

Deno.test("a node waits for the first unanswered RPC that it sent within 100 ms", () => {
  const subject = timeOut((
    run,
  ) => {
    run.wait(100).ask("n0", "n1");
    run.ask("n0", "n2");
  });
  assertEquals(present(explainMissingReply(subject), subject), {
    words: `${WAITING} got no reply`,
    marks: ["last: n0>n1 tell"],
    blame: { symptom: { kind: "silence" } },
  });
  assert(!find((run) => run.wait(101).ask("n0", "n1")));
  assert(
    !find((run) => {
      run.send("n2", "n0");
      run.ask("n0", "n1");
    }),
  );
});

Deno.test("a chain of RPCs ends at a loss, at the tenth error, or at its last reply", () => {
  assertEquals(
    tell(find((run) => run.ask("n0", "n1", {}, LOST))),
    `${WAITING} that message was lost in a partition`,
  );
  assertEquals(
    tell(
      find((
        run,
      ) => {
        run.reply(run.ask("n0", "n1"), {}, LOST);
        run.ask("n0", "n2");
      }),
    ),
    `${WAITING} got no reply`,
  );
  assertEquals(
    tell(
      find((run) =>
        upTo(12).forEach((i) => run.call("n0", "n1", {}, errorBody(i + 1)))
      ),
    ),
    `${WAITING} got error 10`,
  );
  assertEquals(
    tell(find((run) => {
      upTo(12).forEach(() => run.call("n0", "n2"));
      run.call("n0", "n1");
    })),
    `${WAITING} got the reply`,
  );
});
