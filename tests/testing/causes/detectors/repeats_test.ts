import { assert, assertEquals } from "@std/assert";
import type { Remedy } from "../../../../lib/testing/causes/detectors/cause.ts";
import { remedyForRepeats } from "../../../../lib/testing/causes/detectors/repeats.ts";
import { isNonEmpty } from "../../../../lib/util/non_empty.ts";
import {
  errorBody,
  play,
  Run,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Returns the remedy for all messages from n0 other than reads. */
function advise(run: Run): Remedy | undefined {
  const table = run.table();
  const copies = table.messages.filter(({ src, body }) =>
    src === "n0" && body.type !== "read"
  );
  assert(isNonEmpty(copies));
  return remedyForRepeats(copies, table);
}

function repeat(
  count: number,
  everyMs: number,
  script: Script,
  run = new Run(),
): Run {
  upTo(count).forEach(() => script(run.wait(everyMs)));
  return run;
}

const ask: Script = (run) => run.ask("n0", "n1");
const call: Script = (run) => run.call("n0", "n1");

Deno.test("a timer that is no slower than the round trip should wait for the reply", () => {
  const withTrip = (travelMs: number) =>
    advise(
      repeat(5, 100, (run) => run.reply(run.ask("n0", "n1"), {}, { travelMs })),
    );
  assertEquals(withTrip(100), {
    kind: "wait-for-reply",
    node: "n0",
    everyMs: 100,
    replyMs: 100,
  });
  assertEquals(withTrip(99), {
    kind: "repeat-less",
    node: "n0",
    everyMs: 100,
    isAnswered: true,
  });
});

Deno.test("without replies or fresh ids, only an interval below 50 ms is too short", () => {
  assertEquals(advise(repeat(9, 49, ask)), {
    kind: "repeat-less",
    node: "n0",
    everyMs: 49,
    isAnswered: false,
  });
  assert(!advise(repeat(9, 50, ask)));
  assert(!advise(repeat(9, 50, (run) => run.call("n0", "n1", { msg_id: 1 }))));
});

Deno.test("a timer needs five steady copies over 250 ms, without long pauses", () => {
  assert(!advise(repeat(4, 100, call)));
  assertEquals([49, 50].filter((ms) => advise(repeat(6, ms, call))), [50]);
  assertEquals(
    [800, 801].filter((ms) =>
      advise(repeat(1, ms, call, repeat(5, 100, call)))
    ),
    [800],
  );
  assert(!advise(repeat(3, 200, call, repeat(3, 100, call))));
});

Deno.test("repeated replies and failing requests get no advice", () => {
  assert(!advise(repeat(9, 40, (run) => run.call("n1", "n0"))));
  assert(
    !advise(repeat(9, 40, (run) => run.call("n0", "n1", {}, errorBody(10)))),
  );
});

Deno.test("no timer is blamed if each of the last five copies follows an equal input", () => {
  const forward: Script = (run) => {
    run.send("n2", "n0");
    ask(run);
  };
  assertEquals(
    [4, 5].filter((count) =>
      advise(repeat(count, 40, forward, repeat(9, 40, ask)))
    ),
    [4],
  );
});

const failCas = (code: number): Script => (run) =>
  run.call("n0", "lin-kv", { type: "cas", key: "k" }, errorBody(code));
const read = (run: Run, { node = "n0", store = "lin-kv", key = "k" } = {}) =>
  run.call(node, store, { type: "read", key });

Deno.test("a conflicting cas should read again if its node has read that key before", () => {
  const afterRead = (change: object, code = 22) =>
    advise(repeat(5, 1, failCas(code), play((run) => read(run, change))));
  assertEquals(afterRead({}), { kind: "read-again" });
  assert(!afterRead({}, 20));
  for (
    const change of [{ node: "n1" }, { store: "seq-kv" }, { key: "other" }]
  ) assert(!afterRead(change));
});

Deno.test("a cas already reads again if there is a read for every second try", () => {
  function withReadsInLoop(
    count: number,
    run = play(read),
  ): Remedy | undefined {
    repeat(3, 1, failCas(22), run);
    repeat(count, 1, read, run);
    repeat(3, 1, failCas(22), run);
    read(run);
    return advise(run);
  }
  assertEquals([2, 3].filter((count) => withReadsInLoop(count)), [2]);
  assert(!withReadsInLoop(1, new Run()));
});
