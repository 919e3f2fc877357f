/** Hints for typed and pasted input. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { inputHint } from "../../../lib/core/stdio/input_hint.ts";
import { callbacks, Node } from "../../../lib/mod.ts";
import { serve } from "../../../lib/core/stdio/mod.ts";
import { memoryStreams } from "../../support/memory_streams.ts";

const INIT =
  '{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]}}';

/** Gives a new node some lines, after `init` if `isInitialized`. Returns its hints, and the types of its further replies. */
async function paste(text: string, isInitialized: boolean) {
  const hints: string[] = [];
  const log = (_: string, line: string) =>
    void hints.push(.../"; ((?:put|write) .*)/.exec(line)?.slice(1) ?? []);
  const node = new Node({ log });
  callbacks(node);
  const { streams, output } = memoryStreams(
    `${isInitialized ? INIT : ""}\n${text}\n`,
  );
  await serve(node, { ...streams, log });
  const types = output().match(/(?<="type":")\w+/g) ?? [];
  return { hints, replies: types.slice(Number(isInitialized)) };
}

/** Sends the examples of a hint, the last one first. Returns the types of the replies. */
async function follow(hint: string, isInitialized: boolean): Promise<string[]> {
  const examples = hint.split(" (but first ").map((part) =>
    /\{.*\}/.exec(part)![0]
  );
  return (await paste(examples.reverse().join("\n"), isInitialized)).replies;
}

const BODY = { type: "pending_count", msg_id: 1 };

Deno.test("a body without an envelope gets an example that works, before and after init", async () => {
  for (
    const [init, replies] of [
      [true, ["pending_count_ok"]],
      [false, [
        "init_ok",
        "pending_count_ok",
      ]],
    ] as const
  ) {
    const { hints } = await paste(JSON.stringify(BODY), init);
    assertEquals(hints.length, 1);
    assertStringIncludes(hints[0]!, "put the body into an envelope");
    assertEquals(await follow(hints[0]!, init), [...replies]);
  }
});

Deno.test("the example gets a reply if the body has no msg_id, or the envelope has only a body", async () => {
  for (
    const line of ['{"type":"pending_count"}', JSON.stringify({ body: BODY })]
  ) {
    const { hints } = await paste(line, true);
    assertEquals(await follow(hints[0]!, true), ["pending_count_ok"]);
  }
});

Deno.test("JSON over several lines gets one example that works, before and after init", async () => {
  const indented = JSON.stringify(
    { src: "c1", dest: "n1", body: BODY },
    null,
    2,
  );
  const commaFirst = `{ "src":"c1"\n, "dest":"n1"\n, "body":${
    JSON.stringify(BODY)
  }\n}`;
  for (const text of [indented, commaFirst]) {
    for (const init of [true, false]) {
      const { hints } = await paste(text, init);
      assertEquals(hints.length, 1);
      assertStringIncludes(hints[0]!, "write each message on one line");
      assertEquals(await follow(hints[0]!, init), ["init_ok"]);
    }
  }
});

Deno.test("other invalid lines get no hint", async () => {
  const lines = [
    "hello",
    "null",
    "[1]",
    '{"src":"c1"}',
    '{"type":"x","body":{}}',
    '{"body":null}',
    "{'src':'c1'}",
    '{"src":"c1","de',
  ];
  assertEquals((await paste(lines.join("\n"), true)).hints, []);
});

Deno.test("hints: a line of up to 300 characters gets one, with an init for a single node", () => {
  assertStringIncludes(
    inputHint("{".padEnd(300), undefined, [])!,
    '"node_ids":["n1"]',
  );
  assertEquals(inputHint("{".padEnd(301), undefined, []), undefined);
});

Deno.test("hints: init needs no init before it, and a broken envelope needs no new one", () => {
  assert(!inputHint('{"type":"init"}', undefined, [])!.includes("but first"));
  assertEquals(
    inputHint('{"src":"c1","body":{"type":"x"}}', "n1", []),
    undefined,
  );
});
