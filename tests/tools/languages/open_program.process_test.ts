/** An executable is read without its debug data. */
import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openProgram } from "../../../lib/tools/languages/open_program.ts";
import { Elf } from "../../../lib/tools/languages/shared/elf.ts";
import { longs } from "../../../lib/tools/process/native/linux.ts";
import { folderWith } from "../../support/languages/fakes.ts";
import { test } from "../../support/permissions.ts";

/** This much comes before the text in the data, so that the text lies across two pieces. */
const PADDING = " ".repeat(2 ** 18 - 2);
const SECTIONS = [
  { type: 3, flags: 0, text: "\0names\0" },
  { type: 1, flags: 6, text: "code" },
  { type: 1, flags: 2, text: `${PADDING}data` },
  { type: 1, flags: 0, text: "debug" },
  { type: 2, flags: 0, text: "symbols" },
];
const WORDS = ["names", "code", "data", "debug", "symbols"];

function createElf(): Buffer {
  const header = Buffer.alloc(64);
  header.write("\x7fELF\x02");
  header.set(longs(64), 40);
  header[60] = SECTIONS.length;
  let end = 64 * (1 + SECTIONS.length);
  const table = SECTIONS.map(({ type, flags, text: { length } }) => {
    end += length;
    return longs(type * 2 ** 32, flags, 0, end - length, length, 0, 0, 0);
  });
  return Buffer.concat([
    header,
    ...table,
    ...SECTIONS.map(({ text }) => Buffer.from(text)),
  ]);
}

function open(bytes: Uint8Array) {
  const path = join(folderWith(), "program");
  writeFileSync(path, bytes);
  return openProgram(path);
}

test("a program for Linux is searched only in its data, and read without its debug data", () => {
  const program = open(createElf());
  assertEquals(["\x7fELF", ...WORDS].filter(program.has), ["\x7fELF", "data"]);
  const { sections } = new Elf(program.bytes());
  assertEquals(
    sections.map(({ bytes }) => `${bytes}`.replace(/[\0 ]/g, "")),
    ["names", "code", "data", "", "symbols"],
  );
});

test("a file in another format, or with damaged tables, is read whole", () => {
  const changes: [offset: number, byte: number][] = [
    [0, 0],
    [60, 0],
    [46, 1],
    [64 + 37, 1],
  ];
  for (const [offset, byte] of changes) {
    const bytes = createElf();
    bytes[offset] = byte;
    const program = open(bytes);
    assertEquals(WORDS.filter(program.has), WORDS, `${offset}`);
    assertEquals(program.bytes().equals(bytes), true);
  }
});
