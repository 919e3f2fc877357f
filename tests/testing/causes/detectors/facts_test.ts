import { assertEquals } from "@std/assert";
import { collectFacts } from "../../../../lib/testing/causes/detectors/facts.ts";
import type { Subject } from "../../../../lib/testing/causes/messages/subject.ts";
import { MessageTable } from "../../../../lib/testing/causes/messages/table.ts";
import type { Step } from "../../../support/checkers/history.ts";
import {
  play,
  present,
  Run,
  type Script,
  tell,
} from "../../../support/explain/scripted_run.ts";

/** n0 returns an id, and n1 returns the same after running the script. */
function duplicateId(
  script?: Script,
  problem: object = {},
  result: unknown = 7,
): Subject {
  const run = new Run();
  run.operation({ f: "generate", result });
  run.operation({ f: "generate", node: "n1", result }, () => script?.(run));
  return run.subject({
    check: "unique-ids",
    kind: "duplicate",
    operations: [1, 0],
    ...problem,
  });
}

Deno.test("two nodes that make the same id need ids of their own, unless it is rounded", () => {
  const subject = duplicateId();
  assertEquals(present(collectFacts(subject), subject), {
    words: "c1 got 7 from n0 at 0 ms. c2 got 7 from n1 at 1 ms [own-ids]",
    marks: [
      "reply: n1>c2 generate_ok",
      "reply: n0>c1 generate_ok",
      "reply: n1>c2 generate_ok (same-id: the same id)",
      "reply: n0>c1 generate_ok (same-id: the same id)",
    ],
    blame: { symptom: { kind: "messages" } },
  });
  assertEquals(
    collectFacts(duplicateId(undefined, {}, 1234567890123456800n))?.remedy,
    undefined,
  );
});

Deno.test("an id comes from a peer only if the node's last input is a reply with that id", () => {
  const describe = (script?: Script) => tell(collectFacts(duplicateId(script)));
  assertEquals(
    describe((run) => run.call("n1", "n0", {}, { id: 7 })),
    "c1 got 7 from n0 at 0 ms. c2 got 7 from n0 through n1 at 1 ms",
  );
  assertEquals(
    describe((run) => run.call("n1", "n0", {}, { id: 8 })),
    describe(),
  );
  assertEquals(describe((run) => run.send("n0", "n1", { id: 7 })), describe());
});

Deno.test("other problems get their operations, and a crash between them", () => {
  const collect = (problem: object) =>
    collectFacts(duplicateId((run) => run.fault("crash", "n0"), problem));
  assertEquals(collect({ check: "log" })?.kind, "operations");
  assertEquals(collect({ kind: "not-linearizable" })?.kind, "conflict");
  assertEquals(collect({})?.crash?.node, "n0");
  assertEquals(collect({ operations: [] }), undefined);
});

Deno.test("a conflict without a second operation says what no client had stored", () => {
  const describe = (step: Step) =>
    tell(
      collectFacts(
        play((run) => {
          run.dataKind = "registers";
          run.operation({ key: 1, ...step });
        }).subject({
          kind: "not-linearizable",
        }),
      ),
    );
  assertEquals(
    describe({ f: "read", result: 4 }),
    "n0 read 4 for key 1 at 0 ms, but no client had stored it",
  );
  assertEquals(
    describe({ f: "cas", value: [2, 3] }),
    "n0 accepted the cas from 2 to 3 for key 1 at 0 ms, but no client had stored the value that it expects",
  );
  assertEquals(
    describe({ f: "cas", value: [2, 3], status: "fail", error: "22" }),
    "n0 refused the cas from 2 to 3 with error 22 for key 1 at 0 ms, but no client had stored a value",
  );
});

Deno.test("without a cause, a missing value is blamed on the node where it was added", () => {
  const run = new Run();
  run.operation({ f: "add", value: 7, node: "n1" });
  run.operation({ f: "read", result: [] });
  const subject = run.subject({
    check: "set",
    kind: "missing-values",
    values: [7],
  });
  assertEquals(present(collectFacts(subject), subject), {
    words: "Operation 1 began at 1 ms",
    marks: ["reply: n0>c2 read_ok", "receipt: n1>c1 add_ok"],
    blame: { node: "n1", atMs: 0, operations: [1, 0], messages: [] },
  });
});

Deno.test("a duplicate id is described even if the trace lacks its replies", () => {
  const facts = collectFacts({ ...duplicateId(), table: new MessageTable() });
  assertEquals(
    tell(facts),
    "c1 got 7 from n0 at 0 ms. c2 got 7 from n1 at 1 ms",
  );
});
