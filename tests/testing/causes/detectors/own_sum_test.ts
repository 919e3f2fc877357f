import { assert, assertEquals } from "@std/assert";
import {
  findOwnSum,
  type OwnSum,
} from "../../../../lib/testing/causes/detectors/own_sum.ts";
import {
  errorBody,
  LOST,
  Run,
  type Script,
  tell,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Clients add 2 at n0 and, at 10 ms, 3 at n1. After the script, n0 returns `result`. */
function explainSum(
  script?: Script,
  { result = 2, check = "counter", other = "n1" } = {},
): OwnSum | undefined {
  const run = new Run();
  run.operation({ f: "add", value: 2 });
  run.at(10).operation({ f: "add", value: 3, node: other });
  script?.(run);
  run.at(400).operation({ f: "add", value: 0, node: "n1" });
  const { index } = run.at(500).operation({ f: "read", result });
  run.at(500).operation({ f: "add", value: 9 });
  return findOwnSum(
    run.subject({ check, operations: [index], values: [result, 5, 5] }),
  );
}

const advises = (script: Script) => explainSum(script)?.remedy !== undefined;

Deno.test("a counter that has only its own additions is told to share", () => {
  assertEquals(explainSum(), {
    kind: "no-messages",
    node: "n0",
    atMs: 500,
    messages: [],
    remedy: { kind: "share-counts" },
  });
  assertEquals(
    tell(explainSum()),
    "n0 returned only the sum of its own additions [share-counts]",
  );
  for (
    const change of [
      { result: 3 },
      { check: "set" },
      { result: 5, other: "n0" },
    ]
  ) {
    assertEquals(explainSum(undefined, change), undefined);
  }
});

Deno.test("an own sum leaves out the additions that a node has refused", () => {
  const refuse: Script = (run) =>
    run.operation({ f: "add", value: 4, status: "fail" });
  assertEquals(explainSum(refuse)?.kind, "no-messages");
  assertEquals(explainSum(refuse, { result: 6 }), undefined);
});

Deno.test("an own sum is no finding if the node received the right sum after the last addition", () => {
  assert(
    !explainSum((
      run,
    ) => {
      run.at(10).send("n1", "n0", { sum: 5 });
      run.send("n1", "n0");
    }),
  );
  assert(explainSum((run) => run.at(9).send("n1", "n0", { sum: 5 })));
  assert(explainSum((run) => run.send("n1", "n2", { sum: 5 })));
  assert(explainSum((run) => run.send("n1", "n0", { sum: 5 }, LOST)));
  assert(advises((run) => run.send("n1", "n0", errorBody(5))));
});

Deno.test("an own sum is no finding if the node read it from a store", () => {
  assert(
    !explainSum((run) =>
      run.call("n0", "lin-kv", { type: "read" }, { value: 2 })
    ),
  );
});

Deno.test("nodes already share if data reaches the node, or is sent long after the last addition", () => {
  assert(!advises((run) => run.send("n1", "n0", { delta: 3 })));
  assert(advises((run) => run.send("n1", "n0", { delta: 3 }, LOST)));
  assertEquals(
    [110, 111].map((ms) =>
      advises((run) => run.at(ms).send("n1", "n2", { delta: 3 }))
    ),
    [true, false],
  );
});

Deno.test("two late empty messages show a timer, unless they are replies or fail", () => {
  const call = (times: number, reply?: object) =>
    advises((run) =>
      upTo(times).forEach(() => run.at(200).call("n1", "n0", {}, reply))
    );
  assertEquals([call(1), call(2), call(2, errorBody(10))], [true, false, true]);
});

Deno.test("a timer's messages need no replies, but must follow the very last addition", () => {
  const tick: Script = (run) =>
    upTo(2).forEach(() => run.at(200).send("n1", "n2"));
  assert(!advises(tick));
  assert(advises((run) => {
    tick(run);
    run.operation({ f: "add", value: 1, node: "n1" });
  }));
});
