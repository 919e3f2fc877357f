/** The functions, locks and reads of stdin in a made-up Go program. */
import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import {
  lockSites,
  ownFunctions,
} from "../../../../lib/tools/languages/go/locks.ts";
import { canPollInput } from "../../../../lib/tools/languages/go/stdin.ts";
import { functionsOf } from "../../../../lib/tools/languages/go/tables.ts";
import {
  elfWith,
  ints,
  layOut,
  longs,
  referring,
  symbolTable,
} from "../../../support/languages/fakes.ts";

const hex = (text: string) => Buffer.from(text, "hex");
const CODE = 0x1000;
const DATA = 0x9000;
const addressOf = (index: number) => CODE + 64 * index;

/** Each function has 64 bytes. `code` has parts of them by their offsets. */
function program(
  names: string[],
  { code = {}, data = longs(), info = "go1.21" }: {
    code?: Record<number, Buffer>;
    data?: Buffer;
    info?: string;
  } = {},
) {
  return elfWith(
    ...symbolTable(".symtab", names.map((name, i) => [name, addressOf(i), 64])),
    [".text", CODE, layOut(64 * names.length, code)],
    [".rodata", DATA, data],
    [".gopclntab", 0, hex("f1ffffff")],
    [".go.buildinfo", 0, Buffer.from(info)],
  );
}

Deno.test("Go: a stripped program lists its functions, if its table has a known format", () => {
  const stripped = (magic: string, code: number) =>
    elfWith(
      [".text", 500, longs()],
      [
        ".gopclntab",
        0,
        layOut(140, {
          0: hex(magic),
          8: longs(2, 0, code, 72),
          64: longs(80),
          72: "a\0b\0",
          80: ints(0, 24, 16, 32, 48, 0, 0, 0, 16, 2),
        }),
      ],
    );
  assertEquals(functionsOf(stripped("f1ffffff", 100)), [
    { name: "a", start: 100, end: 116 },
    { name: "b", start: 116, end: 148 },
  ]);
  assertEquals(functionsOf(stripped("f0ffffff", 0))[0]!.start, 500);
  assertEquals(functionsOf(stripped("faffffff", 100)), []);
  assertEquals(functionsOf(elfWith()), []);
});

Deno.test("Go: the user's functions are those of main, and of the modules on disk", () => {
  const info =
    "mod\ta.b/c.d\t\ndep\twork\t(devel)\ndep\tswapped\tv1\n=>\t../s\t(devel)\ndep\tother\tv1\ndep\tx/maelstrom/demo/go\t(devel)\n";
  const own = ["main.f", "a.b/c%2ed.f", "a.b/c.d/sub.f", "work.f", "swapped.f"];
  const elf = program(
    [...own, "other.f", "worker.f", "x/maelstrom/demo/go.f"],
    { info },
  );
  assertEquals(ownFunctions(elf).map(({ name }) => name), own);
});

Deno.test("Go: inlined locks and calls of locks count in the user's code, but releases don't", () => {
  const elf = program(["sync.(*Mutex).Lock", "main.f", "fmt.Print"], {
    code: {
      0: hex("f00fb1"),
      64: hex("f00fb1"),
      70: hex("f00fc1"),
      80: hex("ffffffff0000000000000000f00fc1"),
      96: hex("f0ff00"),
      100: referring("e8", CODE + 100, addressOf(0)),
      110: referring("e8", CODE + 110, addressOf(2)),
    },
  });
  assertEquals(lockSites(elf), [[CODE + 64, CODE + 70, CODE + 100]]);
  assertEquals(lockSites(elfWith()), []);
});

Deno.test("Go: stdin may be polled only if no code of the user's could reach its descriptor", () => {
  const names = [
    "syscall.read",
    "syscall.Syscall",
    "runtime.forcegchelper",
    "internal/poll.(*FD).Read",
    "main.f",
    "runtime.Gosched",
  ];
  const known = { 0: referring("e8", CODE, addressOf(1)) };
  const data = longs(addressOf(2), addressOf(0));
  const polls = (changes = {}, own = names) =>
    canPollInput(program(own, { code: known, data, ...changes }));
  const inMain = (opcode: string, target: number) => ({
    code: { ...known, 256: referring(opcode, addressOf(4), target) },
  });
  assertEquals([polls(), polls(inMain("e8", addressOf(3)))], [true, true]);
  const doubts = {
    old: polls({ info: "go1.20" }),
    unknownVersion: polls({ info: "" }),
    noRead: polls({}, names.with(3, "other")),
    noKnownCall: polls({ code: {} }),
    noKnownValue: polls({ data: longs(addressOf(2) + 2 ** 32) }),
    startsProgram: polls({}, [...names, "syscall.forkExec"]),
    callsRead: polls(inMain("e8", addressOf(0))),
    yields: polls(inMain("e8", addressOf(5))),
    loadsValue: polls(inMain("8d05", DATA + 8)),
    hasVariable: polls({ data: Buffer.concat([data, longs(DATA + 8)]) }),
  };
  assertEquals(Object.entries(doubts).filter(([, canPoll]) => canPoll), []);
});
