import { assert, assertEquals } from "@std/assert";
import { explainMissingValue } from "../../../../lib/testing/causes/detectors/missing_value.ts";
import {
  lackValue,
  loseValue,
  pass,
} from "../../../support/explain/lacking_set.ts";
import {
  errorBody,
  LOST,
  type Script,
} from "../../../support/explain/scripted_run.ts";

const advise = (script: Script) =>
  explainMissingValue(lackValue(script))?.remedy;
const afterLoss = (script: Script) =>
  advise((run) => {
    loseValue(run.at(1000));
    script(run);
  });
const ACK = { type: "tell_ok" };

Deno.test("a node should repeat a lost value if it had 5 s to do so, without a fault", () => {
  assertEquals(
    [15_000, 15_001].map((ms) => advise((run) => loseValue(run.at(ms)))),
    [{ kind: "repeat" }, undefined],
  );
  assert(!afterLoss((run) => run.fault("pause", "n0")));
});

Deno.test("the peer's acknowledgement within 2 s may have cancelled a retry", () => {
  assertEquals(
    [999, 1000, 3000, 3001].filter((ms) =>
      afterLoss((run) => run.at(ms).send("n1", "n0", ACK))
    ),
    [999, 3001],
  );
  assert(afterLoss((run) => {
    run.send("n2", "n0", ACK);
    run.send("n1", "n2", ACK);
    run.send("n1", "n0", errorBody(11));
    run.send("n1", "n0");
  }));
});

Deno.test("an earlier loss of the same type shows that nodes don't retry, unless they have other requests", () => {
  const beforeLateLoss = (script: Script) =>
    advise((run) => {
      script(run);
      loseValue(run.at(19_000));
    });
  const loseOther: Script = (run) => run.send("n2", "n3", {}, LOST);
  assert(beforeLateLoss(loseOther));
  assert(
    !beforeLateLoss((
      run,
    ) => {
      loseOther(run);
      run.ask("n4", "n5", { type: "sync" });
    }),
  );
  assert(
    !beforeLateLoss((run) => {
      loseOther(run);
      run.fault("pause", "n2");
    }),
  );
  assert(
    !beforeLateLoss((
      run,
    ) => {
      run.send("n2", "n3");
      run.send("n2", "n3", { type: "other" }, LOST);
    }),
  );
});

Deno.test("nodes already repeat if any of them sent a value to a peer twice", () => {
  const sendTo = (receivers: string[], type = "tell") =>
    afterLoss((run) =>
      receivers.forEach((dest) =>
        run.send("n0", dest, { type, list: [70, 70, 70, 70, 70] })
      )
    );
  assert(!sendTo(["n2", "n2"]));
  assert(sendTo(["n2", "n3", "lin-kv", "lin-kv"]));
  assert(sendTo(["n2", "n2"], "poll_ok"));
});

Deno.test("a node has given up after 5 s, and three times its longest wait", () => {
  const tryAt = (...times: number[]) =>
    advise((run) => times.forEach((ms) => loseValue(run.at(ms))));
  assertEquals(tryAt(14_900, 15_000), {
    kind: "keep-repeating",
    node: "n0",
    tries: 2,
    followsOtherReply: false,
  });
  assert(!tryAt(14_900, 15_001));
  assertEquals([11_899, 11_900].filter((ms) => tryAt(ms, 13_900, 14_000)), [
    11_900,
  ]);
  assert(
    !afterLoss((run) => {
      loseValue(run);
      run.fault("pause", "n0");
    }),
  );
});

Deno.test("giving up counts the last sender's tries of one type, and notes another reply", () => {
  const remedy = afterLoss((run) => {
    pass(run, "n0", "n2");
    run.send("n2", "n1", { type: "retry", value: 70 }, LOST);
    run.wait(100).send("n0", "n1", { type: "retry", value: 70 }, LOST);
    run.wait(100).send("n1", "n0", ACK);
  });
  assertEquals(remedy, {
    kind: "keep-repeating",
    node: "n0",
    tries: 1,
    followsOtherReply: true,
  });
});

Deno.test("a node needs a timer if it idles for 5 s, and retries at a client's request", () => {
  const retry = ({ activeMs = 4000, input = "c9", node = "n0" }) =>
    afterLoss((run) => {
      pass(run, "n0", "n2");
      run.at(activeMs).send(node, "n3");
      run.at(8000).send("n3", "n4");
      run.at(9000).send(input, node);
      pass(run, node, "n1", { travelMs: Infinity });
    });
  assertEquals(retry({}), { kind: "repeat-on-timer", node: "n0", ms: 5000 });
  assertEquals(
    [{ activeMs: 4001 }, { input: "n3" }, { node: "n2" }].filter(retry),
    [],
  );
});

Deno.test("a node should send sooner if it kept a value for a second, and no less than it then travelled", () => {
  const adviseSlow = (script: Script) =>
    advise((run) => {
      pass(run.at(100), "n0", "n1", { travelMs: Infinity });
      pass(run, "n0", "n2");
      script(run);
    });
  const keep = (ms: number, travelMs = 0): Script => (run) =>
    pass(run.wait(ms), "n2", "n3", { travelMs });
  assertEquals(adviseSlow(keep(1000, 1000)), {
    kind: "send-sooner",
    node: "n2",
    ms: 1000,
  });
  assertEquals([keep(999), keep(1000, 1001)].filter(adviseSlow), []);
  assert(
    !adviseSlow((run) => {
      run.fault("pause", "n2");
      keep(1000)(run);
    }),
  );
  assert(!adviseSlow((run) => pass(run.wait(1000), "n2", "lin-kv")));
  assert(
    !adviseSlow((run) =>
      run.wait(1000).call("n3", "n2", {}, { list: [70, 70, 70, 70, 70] })
    ),
  );
});
