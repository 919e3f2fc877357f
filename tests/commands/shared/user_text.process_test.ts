import { assertEquals, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import { readSaved } from "../../../lib/commands/saved/file.ts";
import { readUserText } from "../../../lib/commands/shared/user_text.ts";
import { readSamples } from "../../../lib/commands/test/samples/files.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const MARK = "\ufeff";
const littleEndian = (text: string): Buffer => Buffer.from(text, "utf16le");
const bigEndian = (text: string): Buffer => littleEndian(text).swap16();

function fileWith(bytes: Uint8Array): string {
  const path = join(temporaryFolder(), "file");
  Deno.writeFileSync(path, bytes);
  return path;
}

test("a user's file is UTF-8, unless its byte order mark says UTF-16", () => {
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

test("a user's file may be empty, or have stray bytes", () => {
  assertEquals(readUserText(fileWith(Buffer.alloc(0))), "");
  const stray = Buffer.from("ab\0\xe9", "latin1");
  assertEquals(readUserText(fileWith(stray)), "ab\0\ufffd");
});

test("gyre.json and samples in UTF-16 without a byte order mark are refused with that cause", () => {
  for (const bytes of [littleEndian("{}"), bigEndian("{}")]) {
    const path = fileWith(bytes);
    for (const read of [readSaved, readSamples]) {
      assertThrows(
        () => read(path),
        UsageError,
        `${path} can't be read: it has zero bytes, like UTF-16 without a byte order mark. Save the file as UTF-8`,
      );
    }
  }
});
