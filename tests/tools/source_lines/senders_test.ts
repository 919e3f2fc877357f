import { assertEquals } from "@std/assert";
import type { ObservedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { SenderIndex } from "../../../lib/tools/source_lines/senders.ts";
import { placeNamer } from "../../../lib/tools/source/place_namer.ts";
import { REPEAT_LINES } from "../../../lib/tools/diagnosis/stacks/repeat_lines.ts";
import type { StackedRun } from "../../../lib/tools/diagnosis/stacks/rule.ts";

const stackOf = (text: string) =>
  text.split(" ").map((place) => ({
    file: place.split(":")[0]!,
    line: Number(place.split(":")[1]),
  }));

/** Each write has the types of its messages, and its stack. Returns the calls that are shown for each message. */
function shown(...writes: [types: string, stack: string][]) {
  const texts = writes.map(([types]) =>
    types.split(" ").map((type) => JSON.stringify({ body: { type } }))
  );
  const process = {
    report: {
      stacks: writes.map(([, stack]) => stackOf(stack)),
      writes: texts.map((lines, i) => [i, `${lines.join("\n")}\n`]),
    },
  };
  const messages = texts.flat().map((line, printed) => ({
    src: "n0",
    dest: "n1",
    sentUs: 0,
    line,
    printed,
  }));
  const index = new SenderIndex({
    processes: [process],
    printed: messages.map(({ line: text }) => ({ process, text })),
    result: { messages, rejections: [], history: [] },
  } as unknown as ObservedRun);
  return messages.map((_, m) =>
    index.trimmedStackOf(m).map(({ file, line }) => `${file}:${line}`).join(" ")
  );
}

Deno.test("senders: shared helpers and the main loop are left out, and equal messages keep their own lines", () => {
  assertEquals(
    shown(
      ["init_ok", "lib:1 lib:2 a:5 a:99"],
      ["read_ok", "lib:1 lib:2 a:6 a:99"],
      ["gossip", "lib:1 lib:3 a:7 a:8 a:99"],
      ["gossip", "lib:1 lib:3 a:9"],
    ),
    ["a:5", "a:6", "a:7 a:8", "a:9"],
  );
});

Deno.test("senders: a stack that all messages after init share says nothing", () => {
  assertEquals(
    shown(["init_ok", "a:1"], ["read_ok", "a:2 a:3"], ["gossip", "a:2 a:3"]),
    ["a:1", "", ""],
  );
});

Deno.test("senders: the line that empties a buffer has not sent its messages", () => {
  assertEquals(shown(["gossip read_ok", "a:1"], ["gossip", "a:2"]), [
    "",
    "",
    "a:2",
  ]);
});

Deno.test("senders: a failure has at most five senders, with unique names", () => {
  const lost = (
    stack: string,
  ) => ({
    role: "lost",
    src: "n0",
    dest: "n1",
    type: "x",
    stack: stackOf(stack),
  } as const);
  const lines = {
    sent: [
      lost("/p/a/m.go:1 /p/b/m.go:2 c:3"),
      lost("c:4 c:5"),
      lost("c:6"),
      lost("c:7"),
    ],
    neverRan: [{ file: "d", line: 8, lastLine: 8 }],
    frequent: [],
    stuck: [],
  };
  const places = REPEAT_LINES.places!({ lines } as unknown as StackedRun);
  assertEquals(places.map(placeNamer(places)), [
    "a/m.go:1",
    "b/m.go:2",
    "c:4",
    "c:5",
    "c:6",
    "d:8",
  ]);
});
