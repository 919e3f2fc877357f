/** The labels of the messages that arrive late or never. */
import { assertEquals } from "@std/assert";
import { labelDelay } from "../../../../lib/tools/diagnosis/story/delays.ts";
import { tableOf } from "../../../../lib/tools/runner/trace.ts";
import { resultOf } from "../../../support/diagnosis/scripted_result.ts";
import {
  type Delivery,
  LOST,
  type Script,
} from "../../../support/explain/scripted_run.ts";

/** Returns the labels of a message from n0 at 1 s, which the script's messages follow. */
function labelsOf(
  delivery: Delivery,
  later: Script = () => {},
  dest = "n1",
): string[] {
  const { messages } = tableOf(resultOf((run) => {
    run.at(1000).send("n0", dest, {}, delivery);
    later(run);
  }));
  return labelDelay(messages[0]!, messages).map(({ text }) => text);
}

Deno.test("a message is labelled if it is slow or never arrives, unless it was lost", () => {
  assertEquals(labelsOf({ travelMs: 5 }), []);
  assertEquals(labelsOf({ travelMs: 3000 }), ["delayed until 4.000 s"]);
  assertEquals(labelsOf({ travelMs: Infinity }), [
    "still in flight at the end",
  ]);
  assertEquals(labelsOf(LOST), []);
});

Deno.test("a message is labelled if a later row shows its node acting without it", () => {
  const withRow = (atMs: number, src: string, dest: string) =>
    labelsOf({ travelMs: 50 }, (run) => run.at(atMs).send(src, dest));
  assertEquals(withRow(1049, "n1", "n2"), ["delayed until 1.050 s"]);
  assertEquals(withRow(1049, "n2", "n1"), ["delayed until 1.050 s"]);
  assertEquals(withRow(1050, "n1", "n2"), []);
  assertEquals(withRow(1050, "n2", "n1"), []);
  assertEquals(withRow(1010, "n0", "n2"), []);
});

Deno.test("requests to a service may cross without a label, because its replies show their order", () => {
  const crossing: Script = (run) => run.at(1010).send("n1", "lin-kv");
  assertEquals(labelsOf({ travelMs: 50 }, crossing, "lin-kv"), []);
});
