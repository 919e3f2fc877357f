import { assert, assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import {
  programFile,
  runtimeOf,
} from "../../../lib/tools/languages/runtimes.ts";

Deno.test("Deno is recognized without reading it", () => {
  for (const path of ["/bin/deno", "C:\\bin\\deno.exe"]) {
    const file = programFile(path, () => {
      throw new Error("it was read");
    });
    assertEquals(runtimeOf(file)?.name, "JavaScript");
  }
});

Deno.test("a text in a program is found across the border of two searched pieces", () => {
  const text = "\xff Go";
  for (let at = 65_530; at < 65_540; at++) {
    const bytes = Buffer.alloc(at + text.length);
    bytes.write(text, at, "latin1");
    const { has } = programFile("node", () => bytes);
    assert(has(text) && !has(`${text}!`), `${at}`);
  }
});
