import { assert } from "@std/assert";
import { Buffer } from "node:buffer";
import { programFile } from "../../../lib/tools/languages/runtimes.ts";

Deno.test("a text in a program is found across the border of two searched pieces", () => {
  const text = "\xff Go";
  for (let at = 65_530; at < 65_540; at++) {
    const bytes = Buffer.alloc(at + text.length);
    bytes.write(text, at, "latin1");
    const { has } = programFile("node", () => bytes);
    assert(has(text) && !has(`${text}!`), `${at}`);
  }
});
