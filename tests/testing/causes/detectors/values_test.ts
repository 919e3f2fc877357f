import { assertEquals } from "@std/assert";
import { explainMissingValue } from "../../../../lib/testing/causes/detectors/missing_value.ts";
import {
  lackValue,
  loseValue,
  pass,
  type SetOptions,
} from "../../../support/explain/lacking_set.ts";
import {
  LOST,
  present,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";

function report(
  script?: Script,
  options?: SetOptions,
): ReturnType<typeof present> {
  const subject = lackValue(script, options);
  return present(explainMissingValue(subject), subject);
}

const WITHHELD = { kind: "withheld", value: 70, dest: "n1" } as const;

Deno.test("a lost value blames its sender, and marks its route there", () => {
  assertEquals(
    report((
      run,
    ) => {
      pass(run, "n0", "n2");
      pass(run, "n2", "n1", LOST);
      pass(run, "n2", "n1", LOST);
      pass(run.at(9), "n2", "n1", LOST);
    }),
    {
      words:
        "n2 sent the value 70 to n1, but that message was lost in a partition, like 2 later messages with that value. No node tried again after 9 ms [keep-repeating]",
      marks: [
        "lost: n2>n1 tell",
        "lost: n2>n1 tell",
        "lost: n2>n1 tell",
        "context: n0>n2 tell",
      ],
      blame: {
        node: "n2",
        symptom: WITHHELD,
        filter: { ends: ["n2"], value: "70", toMs: 9 },
      },
    },
  );
});

Deno.test("an ignored value that came in a slow reply says how long the node had waited", () => {
  const wordsAfter = (travelMs: number) =>
    report((run) => {
      const pull = (node: string) =>
        run.reply(run.ask(node, "n0"), { values: [70] }, { travelMs });
      pull("n1");
      // Another node's read shows that such replies carry values.
      pull("n2");
      run.at(1000).operation({ f: "read", node: "n2", result: [70] });
    }).words;
  assertEquals(
    wordsAfter(100),
    "n1 got 70 from n0 at 101 ms, 100 ms after asking, but its later reply lacks it",
  );
  assertEquals(
    wordsAfter(99),
    "n1 got 70 from n0 at 100 ms, but its later reply lacks it",
  );
});

Deno.test("an ignored or forgotten value blames its receiver", () => {
  assertEquals(report((run) => run.reply(pass(run, "n0", "n1"))), {
    words: "n1 got 70 from n0 at 1 ms, but its later reply lacks it",
    marks: [
      "receipt: n1>n0 tell_ok",
      "reply: n1>c2 read_ok",
      "carrier: n0>n1 tell (gets-value: n1 gets the value)",
    ],
    blame: {
      symptom: { kind: "messages" },
      filter: { ends: ["n1"], value: "70", toMs: 1 },
    },
  });
  assertEquals(
    report((run) => {
      pass(run, "n0", "n1");
      run.at(5).fault("crash", "n1");
    })
      .words,
    "n1 got 70 from n0, but crashed at 5 ms and forgot it",
  );
});

Deno.test("a value as a string marks the read and the addition", () => {
  const { words, marks } = report(undefined, { read: { result: ["70"] } });
  assertEquals(words, 'n1 returned 70 as a string, "70"');
  assertEquals(marks, ["reply: n1>c2 read_ok", "receipt: n0>c1 add_ok"]);
});

Deno.test("a spreading value marks its last hop, and has no symptom to replay", () => {
  assertEquals(
    report((run) => run.reply(pass(run, "n0", "n1", { travelMs: 30_000 }))),
    {
      words: "70 was still spreading when n1 was read at 20000 ms",
      marks: [
        "carrier: n0>n1 tell",
        "receipt: n1>n0 tell_ok",
        "receipt: n0>c1 add_ok",
      ],
      blame: {
        node: "n0",
        atMs: 0,
        symptom: undefined,
        filter: { ends: [], value: "70", toMs: 30_001 },
      },
    },
  );
});

Deno.test("a value that never left its node marks the last call that did", () => {
  const script: Script = (run) => {
    run.send("n0", "n2");
    run.send("n0", "n3", {}, LOST);
    run.call("n4", "n0");
    run.fault("crash", "n0");
  };
  assertEquals(report(script, { addition: { code: 13, error: "13" } }), {
    words:
      "n0 got 70 and answered with error 13, but no message with it was sent to n1. n0 crashed at 1 ms",
    marks: ["call: n0>n2 tell", "receipt: n0>c1 add_ok"],
    blame: {
      node: "n0",
      atMs: 0,
      symptom: WITHHELD,
      filter: { ends: [], value: "70", toMs: 0 },
    },
  });
});

Deno.test("up to four other nodes that the value reached are named", () => {
  const reach = (count: number) =>
    report((run) => {
      for (const i of upTo(count)) pass(run, "n0", `n${i + 2}`);
      pass(run, "n2", "n0");
      pass(run, "n0", "lin-kv");
      pass(run, "n0", "n9", { travelMs: Infinity });
    }).words;
  const start =
    "n0 got 70, but no message with it was sent to n1, although it reached";
  assertEquals([4, 5].map(reach), [
    `${start} n2, n3, n4 and n5`,
    `${start} 5 others`,
  ]);
});

Deno.test("among several holders, one that talks to the node is blamed", () => {
  function blameIfSentBy(src: string): object {
    const { node, symptom } = report((run) => {
      pass(run, "n0", "n2");
      run.send(src, "n1");
    }).blame;
    return { node, symptom };
  }
  assertEquals(blameIfSentBy("n2"), { node: "n2", symptom: WITHHELD });
  assertEquals(blameIfSentBy("n3"), { node: "n0", symptom: undefined });
});

Deno.test("losses from different senders are not described as retries", () => {
  const { words } = report((run) => {
    loseValue(run.at(19_000));
    pass(run, "n0", "n2");
    pass(run, "n2", "n1", LOST);
  });
  assertEquals(
    words,
    "n0 sent the value 70 to n1, but that message was lost in a partition, like 1 later message with that value. No node tried again",
  );
});
