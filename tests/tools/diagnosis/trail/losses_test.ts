/** The lost messages that might have corrected a wrong result. */
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../../lib/testing/checkers/history.ts";
import { followTrail } from "../../../../lib/tools/diagnosis/trail/trail.ts";
import {
  type Delivery,
  LOST,
  play,
  type Run,
  type Script,
} from "../../../support/explain/scripted_run.ts";

function lossesIn(script: Script, problem: Partial<Finding>, final = true) {
  const run = play(script);
  run.operation({ f: "read", final });
  const { losses } = followTrail(run.subject(problem), new Map());
  if (losses === undefined) return undefined;
  const { messages, count, sum, isFinal } = losses;
  return {
    deltas: messages.map(({ body }) => body["delta"]),
    count,
    sum,
    isFinal,
  };
}
const add = (run: Run, value: number) =>
  run.operation({ f: "add", value, node: "n1" });
const tell = (run: Run, delta: unknown, delivery?: Delivery, more?: object) =>
  run.send("n1", "n0", { delta, ...more }, delivery);
const sum = (
  result: number,
  least: number,
  most = least,
) => ({ kind: "wrong-sum", values: [result, least, most] } as const);
const lacking = { kind: "missing-values" } as const;

Deno.test("losses: lost deltas explain a sum that lacks exactly their amount", () => {
  const script: Script = (
    run,
  ) => [add(run, 2), tell(run, 2, LOST), add(run, 3), tell(run, 3)];
  assertEquals(lossesIn(script, sum(3, 5)), {
    deltas: [2],
    count: 1,
    sum: 2,
    isFinal: true,
  });
  const doubtful = { deltas: [2], count: 1, sum: undefined, isFinal: false };
  assertEquals(lossesIn(script, sum(3, 5), false), doubtful);
  assertEquals(lossesIn(script, sum(2, 5)), doubtful);
  assertEquals(lossesIn(script, sum(3, 5, 6)), doubtful);
  assertEquals(lossesIn(script, sum(5, 5)), undefined);
});

Deno.test("losses: a batch of deltas counts, as a sum or as a list", () => {
  for (const batch of [5, [2, 3]]) {
    const script: Script = (
      run,
    ) => [
      add(run, 2),
      add(run, 3),
      tell(run, batch, LOST),
      add(run, 4),
      tell(run, 4),
    ];
    assertEquals(lossesIn(script, sum(4, 9))?.sum, 5);
  }
});

Deno.test("losses: a number that no client added doesn't explain a sum", () => {
  const script: Script = (
    run,
  ) => [add(run, 5), tell(run, 2, LOST), tell(run, 3)];
  assertEquals(lossesIn(script, sum(3, 5))?.sum, undefined);
});

Deno.test("losses: beside other data, a field that never falls doesn't explain a sum", () => {
  const explainedSum = (first: number, second: number) =>
    lossesIn((run) => {
      add(run, first);
      tell(run, first, LOST, { note: "a" });
      add(run, second);
      tell(run, second, LOST, { note: "b" });
    }, sum(0, first + second))?.sum;
  assertEquals(explainedSum(3, 2), 5);
  assertEquals(explainedSum(2, 3), undefined);
  assertEquals(explainedSum(2, 2), undefined);
});

Deno.test("losses: in a sum, a delta without an equal that arrived comes first", () => {
  const script: Script = (
    run,
  ) => [
    add(run, 2),
    tell(run, 2),
    add(run, 2),
    tell(run, 2, LOST),
    add(run, 3),
    tell(run, 3, LOST),
  ];
  assertEquals(lossesIn(script, sum(2, 7))?.deltas, [3, 2]);
});

Deno.test("losses: the copies of a message count once, and not at all if one arrived", () => {
  const script: Script = (run) => {
    add(run, 2);
    for (const delivery of [LOST, LOST]) tell(run, 2, delivery, { msg_id: 70 });
    add(run, 3);
    for (const delivery of [LOST, {}]) tell(run, 3, delivery, { msg_id: 71 });
  };
  assertEquals(lossesIn(script, sum(3, 5)), {
    deltas: [2, 2],
    count: 1,
    sum: 2,
    isFinal: true,
  });
});

Deno.test("losses: messages with the same id are not copies if their amounts differ", () => {
  const script: Script = (run) => {
    add(run, 2);
    for (const delta of [2, 3]) tell(run, delta, LOST, { msg_id: 70 });
  };
  const losses = lossesIn(script, sum(0, 2));
  assertEquals([losses?.count, losses?.sum], [2, undefined]);
});

Deno.test("losses: equal messages are not copies if their id is a zero value", () => {
  for (const msg_id of [undefined, null, 0, ""]) {
    const script: Script = (run) => {
      add(run, 2);
      for (const delta of [2, 2]) tell(run, delta, LOST, { msg_id });
    };
    const losses = lossesIn(script, sum(0, 2));
    assertEquals([msg_id, losses?.count, losses?.sum], [msg_id, 2, undefined]);
  }
});

Deno.test("losses: only a loss without a later message is final", () => {
  const script: Script = (
    run,
  ) => [
    add(run, 1),
    tell(run, 1, LOST),
    add(run, 2),
    tell(run, 2),
    add(run, 3),
    tell(run, 3, LOST),
  ];
  assertEquals(lossesIn(script, lacking), {
    deltas: [3],
    count: 1,
    sum: undefined,
    isFinal: true,
  });
  assertEquals(lossesIn(script, lacking, false)?.deltas, [1, 3]);
  assertEquals(lossesIn(script, { kind: "duplicate" }), undefined);
});

Deno.test("losses: an equal message, or a repeated state, makes up for a loss", () => {
  assertEquals(
    lossesIn((run) => [add(run, 1), tell(run, 1), tell(run, 1, LOST)], lacking),
    undefined,
  );
  assertEquals(
    lossesIn(
      (
        run,
      ) => [
        add(run, 1),
        tell(run, 1, LOST),
        add(run, 1),
        tell(run, 2),
        tell(run, 2),
      ],
      lacking,
    ),
    undefined,
  );
});

Deno.test("losses: a lost reply counts only if the peers send no data unasked", () => {
  const loseReply: Script = (run) =>
    run.reply(run.ask("n0", "n1"), { delta: 9 }, LOST);
  assertEquals(lossesIn(loseReply, lacking)?.deltas, [9]);
  assertEquals(
    lossesIn(
      (run) => [add(run, 1), loseReply(run), tell(run, 1, LOST)],
      lacking,
    )?.deltas,
    [1],
  );
});

Deno.test("losses: with a key, all carriers of the wrong value must be lost", () => {
  const problem = { ...lacking, keys: ["k"], values: [7] };
  const lose: Script = (
    run,
  ) => [
    add(run, 1),
    tell(run, { k: 7 }, LOST),
    add(run, 1),
    tell(run, { j: 7 }, LOST),
  ];
  assertEquals(lossesIn(lose, problem)?.deltas, [{ k: 7 }]);
  assertEquals(
    lossesIn((run) => [lose(run), run.send("n2", "n0", { k: 7 })], problem),
    undefined,
  );
  const pull: Script = (run) => run.call("n0", "n2", {}, { k: 7 });
  assertEquals(lossesIn((run) => [lose(run), pull(run)], problem), undefined);
});
