import { assertEquals } from "@std/assert";
import type { MessageType } from "../../lib/diagnosis/messages/message_types.ts";
import { Spread } from "../../lib/diagnosis/messages/spread.ts";
import { historyOf } from "../checkers/history.ts";

Deno.test("a message brings nothing new if only a counter in it looked like a new value", () => {
  const values = Array.from({ length: 20 }, (_, value) => value);
  const history = historyOf(values.map((value) => ({ f: "add", value })));
  const spread = new Spread(history, ["n0", "n1"]);
  const type: MessageType = { type: "tell", count: 3, failed: 0 };
  for (const message of values) {
    const body = { type: "broadcast", message };
    const request = {
      m: 0,
      src: "c1",
      dest: "n0",
      body,
      sentMs: 0,
      arrivedMs: 0,
    };
    spread.add(request, undefined);
  }
  [[19], [19], values].forEach((list, round) => {
    const body = { type: "tell", list, round };
    const times = { sentMs: round + 1, arrivedMs: round + 2 };
    spread.add({ m: 0, src: "n0", dest: "n1", body, ...times }, type);
  });
  spread.finish(Infinity);
  assertEquals([type.values, type.nothingNew], [22, 1]);
});
