import { assertEquals } from "@std/assert";
import {
  briefFields,
  briefValue,
} from "../../../../lib/tools/diagnosis/story/brief_body.ts";
import { Random } from "../../../../lib/util/random.ts";
import { seed } from "../../../support/form.ts";

const upTo = (length: number) => Array.from({ length }, (_, i) => i);
const about = (values: unknown[], key?: unknown) => ({ values, key });

Deno.test("a long body keeps the values that matter", () => {
  const messages = upTo(100);
  const body = { type: "tell", msg_id: 50, messages, from: "n1" };
  assertEquals(
    briefFields(body, about([50])),
    'messages [<50 items>,50,<49 items>], from "n1"',
  );
  assertEquals(briefValue(messages, about([500]), []), "[0,1,<97 items>,99]");
  const msgs = Object.fromEntries(messages.map((key) => [key, [[0, 7]]]));
  assertEquals(briefValue(msgs, about([7], "70"), []), "{70:[[0,7]],…}");
  const deep = JSON.parse(`${"[".repeat(500)}${"]".repeat(500)}`);
  assertEquals(briefValue(deep, about([]), []), "[[[[[…]]]]]");
});

Deno.test("a long value is shown by what differs from its other versions", () => {
  const shown = (...versions: unknown[]) =>
    versions.map((one) => briefValue(one, about([]), versions));
  assertEquals(shown(upTo(14), upTo(16)), [
    "[<14 items>]",
    "[<14 items>,14,15]",
  ]);
  assertEquals(shown({ ...upTo(9) }, { ...upTo(9), 4: 0 }), [
    "{4:4,…}",
    "{4:0,…}",
  ]);
  assertEquals(
    shown(JSON.stringify(upTo(30).map(String)), `${upTo(3)}`)[1],
    '"0,1,2"',
  );
  assertEquals(shown(`${upTo(30)}`, `${upTo(31)}`), [
    '"…27,28,29"',
    '"…27,28,29,30"',
  ]);
});

Deno.test("each item that a shortened list shows is at its true position", () => {
  const random = new Random(seed, "lists");
  for (let i = 0; i < 500; i++) {
    const [list, other] = [0, 1].map(() =>
      upTo(random.int(12)).map((at) => random.int(5) ? at : 99)
    ) as [number[], number[]];
    const text = briefValue(list, about([random.int(12)]), [list, other]);
    const items = JSON.parse(
      text.replace(
        /<(\d+) items?>/g,
        (_, count) => `${Array(+count).fill("null")}`,
      ),
    ) as (number | null)[];
    assertEquals(items.map((item, at) => item ?? list[at]), list, text);
  }
});

Deno.test("maps are shortened in depth and in width, but keep a key that matters", () => {
  const map = Object.fromEntries(upTo(13).map((key) => [key, 0]));
  assertEquals(briefValue(map, about([7]), []), "{7:0,…}");
  assertEquals(
    briefValue(Array(13).fill(0), about([7]), []),
    "[0,0,<10 items>,0]",
  );
  assertEquals(briefFields(map, about([])).split(", ").slice(-2), [
    "11 0",
    "…",
  ]);
  assertEquals(briefValue([[[[map]]]], about([]), []), "[[[[{…}]]]]");
});

Deno.test("a single item is shown rather than counted", () => {
  const focus = { values: [1, 3], key: undefined };
  assertEquals(briefValue([0, 1, 2, 3, 4], focus, []), "[0,1,2,3,4]");
});
