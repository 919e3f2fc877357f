import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import { readUserText } from "../../../lib/commands/shared/user_text.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const MARK = "\ufeff";
const littleEndian = (text: string): Buffer => Buffer.from(text, "utf16le");
const bigEndian = (text: string): Buffer => littleEndian(text).swap16();

function fileWith(bytes: Uint8Array): string {
  const path = join(temporaryFolder(), "file");
  Deno.writeFileSync(path, bytes);
  return path;
}

test("a user's file is UTF-8 or UTF-16, with or without a byte order mark", () => {
  const text = "{é😀}";
  const marked = MARK + text;
  const files = [
    Buffer.from(text),
    Buffer.from(marked),
    littleEndian(marked),
    bigEndian(marked),
    littleEndian(text),
    bigEndian(text),
  ];
  for (const bytes of files) assertEquals(readUserText(fileWith(bytes)), text);
});

test("a user's file may be empty, or have stray bytes", () => {
  assertEquals(readUserText(fileWith(Buffer.alloc(0))), "");
  const stray = Buffer.from("ab\0\xe9", "latin1");
  assertEquals(readUserText(fileWith(stray)), "ab\0\ufffd");
});
