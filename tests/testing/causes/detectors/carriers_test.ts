import { assert, assertEquals } from "@std/assert";
import {
  listCarriers,
  mayHaveHiddenCarrier,
} from "../../../../lib/testing/causes/detectors/carriers.ts";
import { explainMissingValue } from "../../../../lib/testing/causes/detectors/missing_value.ts";
import { lackValue, pass } from "../../../support/explain/lacking_set.ts";
import {
  errorBody,
  type Script,
} from "../../../support/explain/scripted_run.ts";

function mayHide(script: Script): boolean {
  const { table, history: [addition] } = lackValue(script);
  assert(addition);
  return mayHaveHiddenCarrier(addition, "n1", table);
}

Deno.test("a peer's acknowledgement that echoes a value carries it only after a crash", () => {
  const count = (script: Script) =>
    listCarriers(70, lackValue(script).table).length;
  const list = { list: [70, 70, 70, 70, 70] };
  assertEquals(count((run) => run.call("n0", "n2", list, list)), 2);
  assertEquals(
    count((
      run,
    ) => {
      run.fault("crash", "n0");
      run.call("n0", "n2", list, list);
    }),
    3,
  );
  assertEquals(count((run) => run.call("n0", "lin-kv", list, list)), 3);
  assertEquals(count((run) => run.call("n2", "n0", {}, list)), 2);
  assertEquals(
    count((run) => {
      pass(run, "n0", "n2");
      pass(run, "n2", "n0");
    }),
    3,
  );
});

Deno.test("without known fields, any data between nodes since the addition may hide a value", () => {
  const send = (ms: number, body: object): Script => (run) =>
    run.at(ms).send("n0", "n2", body);
  assert(mayHide(send(0, { bits: "x" })));
  assert(!explainMissingValue(lackValue(send(0, { bits: "x" }))));
  assertEquals(
    [send(-1, { bits: "x" }), send(0, {}), send(0, errorBody(1))].filter(
      mayHide,
    ),
    [],
  );
});

Deno.test("a store's message hides a value only if it mentions it", () => {
  assertEquals(
    [70, 71].filter((value) =>
      mayHide((run) => run.send("lin-kv", "n1", { value, other: 1 }))
    ),
    [70],
  );
});

Deno.test("with known fields, a value may hide only as a word in a text to the node", () => {
  const send = (part: unknown, dest = "n1") =>
    mayHide((
      run,
    ) => {
      pass(run, "n0", "n2");
      run.send("n3", dest, { type: "other", part });
    });
  assertEquals(
    ["1,70", "1,170", "1,-70", "1.70", 70].filter((part) => send(part)),
    ["1,70"],
  );
  assert(!send("1,70", "n2"));
});
