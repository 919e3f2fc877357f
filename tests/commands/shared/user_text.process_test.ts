import { assertEquals, assertThrows } from "@std/assert";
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

test("a user's file is UTF-8, or UTF-16 with a byte order mark", () => {
  const text = "{é😀}";
  const marked = MARK + text;
  const files = [
    Buffer.from(text),
    Buffer.from(marked),
    littleEndian(marked),
    bigEndian(marked),
  ];
  for (const bytes of files) assertEquals(readUserText(fileWith(bytes)), text);
});

test("UTF-16 without a byte order mark is an error that names the cause and the fix", () => {
  for (const bytes of [littleEndian("{}"), bigEndian("{}")]) {
    assertThrows(
      () => readUserText(fileWith(bytes)),
      Error,
      "UTF-16 without a byte order mark. Save it as UTF-8",
    );
  }
});

test("a user's file may be empty, or have stray bytes", () => {
  assertEquals(readUserText(fileWith(Buffer.alloc(0))), "");
  const stray = Buffer.from("ab\xe9", "latin1");
  assertEquals(readUserText(fileWith(stray)), "ab\ufffd");
});
