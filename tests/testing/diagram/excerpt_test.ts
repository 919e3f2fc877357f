import { assertEquals } from "@std/assert";
import {
  type Excerpt,
  selectExcerpt,
} from "../../../lib/testing/diagram/excerpt.ts";
import type { KnownEvent } from "../../../lib/testing/trace/known_event.ts";
import { layOutPair, lose, note, receive, send } from "./events.ts";

function select(events: KnownEvent[]): Excerpt {
  return selectExcerpt(events, layOutPair().lanes, { fromMs: 5, toMs: 6 });
}

Deno.test("excerpt: includes both ends of its time span", () => {
  assertEquals(select([4, 5, 6, 7].map((t) => note(t))), {
    range: { firstIndex: 1, lastIndex: 2 },
    messageNumbers: new Set<number>(),
  });
  assertEquals(select([note(4)]), {
    range: undefined,
    messageNumbers: new Set<number>(),
  });
});

Deno.test("excerpt: grows to show the whole of each message in flight between its lanes", () => {
  const events = [
    send(0),
    send(1),
    send(2),
    send(3),
    send(4, { src: "n2" }),
    send(5, { dest: "n2" }),
    lose(0, 4),
    receive(1, 5),
    receive(2, 9),
    note(9),
  ];
  assertEquals(select(events), {
    range: { firstIndex: 1, lastIndex: 8 },
    messageNumbers: new Set([1, 2, 3]),
  });
});
