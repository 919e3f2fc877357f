/** Sections, symbols, locks and frames of native programs. */
import { assertEquals, assertThrows } from "@std/assert";
import { rust } from "../../../../lib/tools/languages/rust/rust.ts";
import { Buffer } from "node:buffer";
import { Elf } from "../../../../lib/tools/languages/shared/elf.ts";
import {
  mutexSites,
  targetOf,
} from "../../../../lib/tools/languages/shared/machine_code.ts";
import {
  nativeFrame,
  parseAddr2line,
} from "../../../../lib/tools/languages/shared/native_frames.ts";
import {
  elfWith,
  ints,
  layOut,
  longs,
  referring,
  symbolTable,
} from "../../../support/languages/fakes.ts";

const hex = (text: string) => Buffer.from(text, "hex");

Deno.test("ELF: a section has its addresses and bytes, and is found by the end of its name", () => {
  const elf = elfWith([".data", 8, hex("00")], [".rel.text", 100, hex("0102")]);
  assertEquals(elf.entry, 0x1234);
  assertEquals(elf.section(".text"), {
    name: ".rel.text",
    start: 100,
    end: 102,
    bytes: hex("0102"),
    link: 0,
  });
  assertEquals([elf.functions(), elf.imports()], [[], []]);
  assertEquals(new Elf(Buffer.alloc(64, 0xff).fill(0, 60, 62)).sections, []);
  assertThrows(() => new Elf(Buffer.alloc(8)), RangeError);
});

Deno.test("ELF: variables and undefined symbols are not among the functions", () => {
  const symbols = symbolTable(".symtab", [
    ["f", 16, 4],
    ["variable", 32, 8, 0x11],
    ["puts", 0, 0],
  ]);
  assertEquals(elfWith(...symbols).functions(), [{
    name: "f",
    start: 16,
    end: 20,
  }]);
});

Deno.test("locks: a jump to the C library's lock counts, but no other use of its slot", () => {
  const elf = elfWith(
    ...symbolTable(".dynsym", [
      ["", 0, 0],
      ["pthread_mutex_lock", 0, 0],
      ["puts", 0, 0],
    ]),
    [
      ".rela.plt",
      0,
      Buffer.concat([
        longs(900),
        ints(7, 1),
        longs(0, 916),
        ints(8, 0),
        longs(0),
      ]),
    ],
    [".rela.dyn", 0, Buffer.concat([longs(908), ints(7, 2), longs(0)])],
    [
      ".plt",
      100,
      layOut(32, {
        0: referring("ff25", 100, 908),
        8: referring("ff25", 108, 900),
        16: referring("ff35", 116, 900),
      }),
    ],
    [".text", 200, referring("ff15", 200, 900)],
    [".data", 300, referring("ff15", 300, 900)],
  );
  assertEquals(elf.imports(), [
    { name: "pthread_mutex_lock", start: 900, end: 908 },
    { name: "puts", start: 908, end: 916 },
  ]);
  assertEquals(mutexSites(elf), [[108, 200], []]);
});

Deno.test("locks: an inlined one counts outside of libraries, unless its operand has 64 bits", () => {
  const take = hex("f00fb1");
  const elf = elfWith(
    ...symbolTable(".symtab", [
      ["library", 108, 8],
      ["lock", 132, 4],
      ["pthread_rwlock_rdlock", 136, 4],
    ]),
    [
      ".text",
      100,
      layOut(40, { 0: take, 8: take, 16: take, 24: hex("f0480fb1") }),
    ],
  );
  assertEquals(mutexSites(elf), [[136], [100, 108, 116]]);
  const isLibrary = (name: string) => name === "library";
  assertEquals(mutexSites(elf, { lock: /^lock$/, isLibrary }), [
    [136, 132],
    [100, 116],
  ]);
  assertEquals(mutexSites(elfWith()), []);
  assertEquals([targetOf(ints(-1), 0), targetOf(ints(0), 1)], [3, NaN]);
});

Deno.test("locks: Rust's are found in both manglings, whatever type they guard", () => {
  const names = [
    "_ZN3std4sync5mutex14Mutex$LT$T$GT$4lock17h0123456789abcdefE",
    "_RNvMs5_NtCs1_3std5mutexINtB5_5MutexlE4lock",
    "_RNvMs5_NtCs1_3std5mutexINtB5_5MutexINtNtCs2_5alloc3vec3VechEE4lock",
    "_RNvMNtCs1_3std5futexNtB2_5Mutex14lock_contended",
  ];
  const elf = elfWith(
    ...symbolTable(".symtab", names.map((name, i) => [name, 100 + 4 * i, 4])),
    [".text", 100, layOut(16, {})],
  );
  assertEquals(rust.lockSites!(elf), [[100, 104, 108], []]);
});

Deno.test("native frames: a name loses its types", () => {
  const names = {
    "std::vector<int> Node::get<std::pair<int, int>>(int) const": "Node::get",
    "Less::operator()(int, int)": "Less::operator()",
    "operator new(unsigned long)": "operator new",
  };
  for (const [signature, name] of Object.entries(names)) {
    assertEquals(nativeFrame(signature, undefined, undefined).name, name);
  }
});

Deno.test("native frames: addr2line gives each address its inlined calls, and libraries are not the user's", () => {
  const output =
    "0x10\ninner\n/a.rs:12 (discriminator 1)\nouter\n/rustc/b.rs:3\n0x2f\n??\n??:0\n";
  assertEquals(
    [...parseAddr2line(output)],
    [
      [16, [
        { name: "inner", file: "/a.rs", line: 12, isOwn: true },
        { name: "outer", file: "/rustc/b.rs", line: 3, isOwn: false },
      ]],
      [47, [{ name: "??", file: undefined, line: undefined, isOwn: false }]],
    ],
  );
});
