import { assert, assertEquals } from "@std/assert";
import type { ValueCause } from "../../../../lib/testing/causes/detectors/cause.ts";
import { explainMissingValue } from "../../../../lib/testing/causes/detectors/missing_value.ts";
import {
  lackValue,
  pass,
  type SetOptions,
} from "../../../support/explain/lacking_set.ts";
import {
  LOST,
  nameMessage,
  type Script,
  tell,
} from "../../../support/explain/scripted_run.ts";

const find = (script?: Script, options?: SetOptions) =>
  explainMissingValue(lackValue(script, options));
const findKind = (script?: Script, options?: SetOptions) =>
  find(script, options)?.kind;

Deno.test("a missing value is one that a client may have added to a set", () => {
  for (const kind of ["disagreement", "stale-read"] as const) {
    assert(find(undefined, { problem: { kind } }));
  }
  const others: SetOptions[] = [
    { problem: { kind: "duplicate" } },
    { problem: { check: "log" } },
    { problem: { values: [71] } },
    { problem: { operations: [] } },
    { addition: { status: "fail" } },
    { addition: { f: "send" } },
  ];
  assertEquals(others.filter((options) => find(undefined, options)), []);
});

Deno.test("only a number can come back as a string, which even a truncated trace shows", () => {
  const subject = lackValue(undefined, { read: { result: ["70"] } });
  assertEquals(
    explainMissingValue({ ...subject, isTruncated: true })?.messages.map(
      nameMessage,
    ),
    ["n1>c2 read_ok"],
  );
  assert(!explainMissingValue({ ...lackValue(), isTruncated: true }));
  assertEquals(
    findKind(undefined, {
      addition: { value: [70] },
      problem: { values: [[70]] },
      read: { result: ["70"] },
    }),
    "value-not-sent",
  );
});

Deno.test("a value that arrives after the read was still spreading, if the read is final", () => {
  const arriveAt = (ms: number): Script => (run) =>
    pass(run, "n0", "n1", { travelMs: ms - 1 });
  assertEquals(findKind(arriveAt(20_000)), "value-ignored");
  assertEquals(findKind(arriveAt(20_001)), "value-spreading");
  assertEquals(
    findKind(arriveAt(20_001), { read: { final: false } }),
    undefined,
  );
});

Deno.test("a value is spreading if it reached a new node long after its addition, and shortly before the read", () => {
  const reachAt = (ms: number): Script => (run) => {
    pass(run.at(ms), "n0", "n2");
    pass(run.at(19_000), "n0", "n2");
  };
  const kinds: ValueCause["kind"][] = ["value-not-sent", "value-spreading"];
  assertEquals([15_000, 15_001].map((ms) => findKind(reachAt(ms))), kinds);
  assertEquals(
    [5000, 5001].map((ms) =>
      findKind(reachAt(ms), { read: { invokedAt: 6000 } })
    ),
    kinds,
  );
});

Deno.test("a node learns a value from the first arrival, or the first since its crash", () => {
  const findTime = (crashMs: number) =>
    find((run) => {
      for (const travelMs of [30, 20, 10]) {
        pass(run.at(0), "n0", "n1", { travelMs });
      }
      run.at(crashMs).fault("crash", "n1");
    })?.messages[0]?.arrivedMs;
  assertEquals([5, 15, 25, 30].map(findTime), [10, 20, 30, 30]);
});

Deno.test("a loss on the way to another node counts only if nothing was sent to the reader", () => {
  const loseTo = (...nodes: string[]) =>
    find((run) => nodes.forEach((node) => pass(run, "n0", node, LOST)));
  assertEquals([loseTo("n2")?.node, loseTo("n2", "n1")?.node], ["n2", "n1"]);
  assertEquals(loseTo("lin-kv")?.kind, "value-not-sent");
});

Deno.test("a retry makes up for a loss, unless it came 5 s later and missed the final read", () => {
  const retry = (ms: number, node = "n1"): Script => (run) => {
    pass(run, "n0", node, LOST);
    pass(run.wait(ms), "n0", node, { travelMs: Infinity });
  };
  assertEquals(
    tell(find(retry(5000))),
    "n0 sent the value 70 to n1, but that message was lost in a partition. No node tried again until 5001 ms",
  );
  assertEquals(findKind(retry(4999)), "value-spreading");
  assertEquals(findKind(retry(5000, "n2")), "value-not-sent");
  assertEquals(findKind(retry(5000), { read: { final: false } }), undefined);
});

Deno.test("another node is blamed if it got the value, and its own final read lacks it", () => {
  const withRead = (read: object) =>
    find((run) => {
      pass(run, "n0", "n2");
      run.operation({
        f: "read",
        node: "n2",
        final: true,
        result: [],
        ...read,
      });
    });
  assertEquals(withRead({})?.operations.map(({ node }) => node), ["n0", "n2"]);
  assertEquals([{}, { result: ["70"] }].map((read) => withRead(read)?.kind), [
    "value-ignored",
    "value-as-string",
  ]);
  for (
    const read of [
      { final: false },
      { result: [70] },
      { result: undefined },
      { node: "n0" },
    ]
  ) assertEquals(withRead(read)?.kind, "value-not-sent");
});

Deno.test("the client's node is blamed for dropping only a value that it acknowledged, without a crash", () => {
  const read: Script = (run) =>
    run.operation({ f: "read", final: true, result: [] });
  assertEquals(findKind(read), "value-ignored");
  assertEquals(
    findKind(read, { addition: { status: "info" } }),
    "value-not-sent",
  );
  assertEquals(
    findKind((run) => {
      run.fault("crash", "n0");
      read(run);
    }),
    "value-not-sent",
  );
});

Deno.test("nothing is claimed if a read is unexplained, or a doubtful field took the value to the node", () => {
  assert(
    !find((run) => run.operation({ f: "read", node: "n2", result: [70] })),
  );
  const doubtfully = (dest: string, type: string) =>
    find((run) => {
      run.broadcast(80).send("n0", "n2", { value: 80 });
      run.send("n0", dest, { type, a: 70 });
    });
  assert(!doubtfully("n1", "other"));
  assert(doubtfully("n2", "other"));
  assert(doubtfully("n1", "other_ok"));
});
