import { assertEquals, assertRejects } from "@std/assert";
import {
  decodeLink,
  encodeLink,
  type LinkedRun,
} from "../../../lib/testing/sim/link.ts";

const RUN: LinkedRun = { workload: "echo", options: { seed: 1 } };

/** Encodes any value, without the filter of `encodeLink`. */
async function forgeLink(run: unknown): Promise<string> {
  const stream = new Blob([JSON.stringify(run)]).stream().pipeThrough(
    new CompressionStream("deflate"),
  );
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const base64 = btoa(String.fromCharCode(...bytes));
  return "1." +
    base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

Deno.test("link: white space, an address and a time may surround the run, but nothing else", async () => {
  const link = await encodeLink(RUN);
  assertEquals(await decodeLink(` playground.html#${link}@8321.5\n`), RUN);
  for (const text of [`x${link}`, `${link}!`, `${link}@1x`]) {
    await assertRejects(
      () => decodeLink(text),
      SyntaxError,
      "it must be like #1.",
    );
  }
});

Deno.test("link: unknown nested options are omitted", async () => {
  const nodeOptions = { maxPending: 1, other: 2 };
  const bytes = { maxLineBytes: 3, other: 4 };
  const link = await encodeLink({
    ...RUN,
    options: { seed: 1, nodeOptions, bytes },
  });
  assertEquals((await decodeLink(link)).options, {
    seed: 1,
    nodeOptions: { maxPending: 1 },
    bytes: { maxLineBytes: 3 },
  });
});

Deno.test("link: the source and the nested options must have the right types", async () => {
  const cases: [object, string][] = [
    [{ source: 1 }, "'source' must be a string, got 1"],
    [
      { options: { nodeOptions: null } },
      "'nodeOptions' must be an object, got null",
    ],
    [
      { options: { bytes: { x: 1 } } },
      "'bytes' has no 'x': there are maxLineBytes, maxOutputBytes",
    ],
  ];
  for (const [fields, text] of cases) {
    const link = await forgeLink({ ...RUN, ...fields });
    await assertRejects(() => decodeLink(link), SyntaxError, text);
  }
});
