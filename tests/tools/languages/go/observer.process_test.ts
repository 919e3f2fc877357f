/** Stacks and line counts from the memory of a made-up Go program. */
import { assertEquals, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { findCounters } from "../../../../lib/tools/languages/go/counters.ts";
import { readLineTable } from "../../../../lib/tools/languages/go/line_table.ts";
import { observer } from "../../../../lib/tools/languages/go/observer.ts";
import type { Registers } from "../../../../lib/tools/languages/shared/observer.ts";
import {
  ints,
  layOut,
  longs,
  memoryOf,
} from "../../../support/languages/fakes.ts";

const START = 0x10000;
const TEXT = 0x400000;
/** The offsets of the tables. */
const AT = {
  header: 16,
  module: 64,
  names: 512,
  units: 640,
  files: 704,
  values: 896,
  data: 1000,
  functions: 1024,
  stack: 4096,
};
const NAMES = "\0main.send\0main.inner\0fmt.Print\0runtime.goexit\0os.Exit\0";
const FILES =
  "/p/main.go\0/go/src/fmt/print.go\0/go/src/runtime/asm.s\0/p/inlined.go\0/q/other.go\0";

/** Lays out 100 functions of 32 bytes: `first`, runtime.goexit, and copies of main.send, which inlines main.inner from byte 8 to 16. */
function memoryWith(
  parts: Record<number, Buffer> = {},
  scale = 1,
  first = "fmt.Print",
) {
  const values = [0];
  /** Encodes the changes of a value, each with its length. */
  const table = (...entries: number[][]) => {
    const at = values.length;
    for (const [change, length] of entries) {
      const zigzag = change! < 0 ? -2 * change! - 1 : 2 * change!;
      values.push(
        ...zigzag < 128 ? [zigzag] : [128 + zigzag % 128, zigzag >> 7],
        length!,
      );
    }
    values.push(0);
    return at;
  };
  const record = (name: string, unit: number, size: number, inlined: number) =>
    layOut(80, {
      4: ints(NAMES.indexOf(name)),
      16: ints(
        table([size + 1, 24]),
        table([1, 32]),
        table([201, 8], [-195, 8], [196, 16]),
        3,
        unit,
      ),
      43: Buffer.of(4),
      44: ints(0, 0, inlined, -1, -1, -1, inlined ? 0 : -1),
    });
  const records = Buffer.concat([
    record(first, 1, 8, 0),
    record("runtime.goexit", 2, 0, 0),
    record("main.send", 0, 16, table([0, 8], [1, 8], [-1, 16])),
  ]);
  const entries = Array.from(
    { length: 101 },
    (_, i) => [32 * i, 1024 + 80 * Math.min(i, 2)],
  );
  const module = Object.assign(new Array(48).fill(0), {
    0: START + AT.header,
    1: START + AT.names,
    2: NAMES.length,
    4: START + AT.units,
    7: START + AT.files,
    8: FILES.length,
    10: START + AT.values,
    13: START + AT.functions,
    17: 101,
    21: TEXT + 3200 * scale,
    22: TEXT,
    30: START + AT.stack + 512,
    40: START + AT.data,
  });
  const image = layOut(8192, {
    0: Buffer.from("f1ffffff00000108", "hex"),
    [AT.header]: Buffer.from("f1ffffff00000108", "hex"),
    [AT.header + 32]: longs(AT.names - AT.header),
    [AT.module]: longs(...module),
    [AT.names]: NAMES,
    [AT.units]: ints(
      0,
      FILES.indexOf("/go/src/fmt"),
      FILES.indexOf("/go/src/runtime"),
    ),
    [AT.files]: FILES,
    [AT.values]: Buffer.from(values),
    [AT.data]: ints(0, NAMES.indexOf("main.inner"), 2),
    [AT.functions]: ints(...entries.flat()),
    [AT.functions + 1024]: records,
    ...parts,
  });
  return memoryOf(image, START);
}

const SEND = TEXT + 64;

Deno.test("Go's tables: an address has its line, and inlined calls come first", () => {
  const { placesAt, files } = observer.reader!(memoryWith())!;
  const send = { file: "/p/main.go", line: 200, name: "send" };
  assertEquals(placesAt(SEND + 7), [send]);
  assertEquals(placesAt(SEND + 8), [{ ...send, line: 5, name: "inner" }, send]);
  assertEquals(placesAt(TEXT + 3199), [{ ...send, line: 201 }]);
  assertEquals([SEND - 1, TEXT - 1, TEXT + 3200].flatMap(placesAt), []);
  assertEquals(files(), ["/p/main.go", "/p/inlined.go"]);
});

Deno.test("Go's tables: a frame has a size only within the code and its table", () => {
  const table = readLineTable(memoryWith())!;
  assertEquals(
    [TEXT - 1, TEXT, SEND + 23, SEND + 24].map((at) => table.frameSizeAt(at)),
    [undefined, 8, 16, -1],
  );
  assertEquals(
    readLineTable(memoryWith({}, 1 << 16))!.frameSizeAt(TEXT + (64 << 16)),
    16,
  );
});

Deno.test("Go's tables: an unknown format gives no reader", () => {
  assertEquals(
    observer.reader!(memoryWith({ [AT.module]: longs(0) })),
    undefined,
  );
  assertThrows(
    () => readLineTable(memoryWith({ [AT.data]: ints(0, 2) })),
    RangeError,
  );
});

Deno.test("Go: a stack is unwound up to goexit, from registers or from the arguments of a write", () => {
  const stack = START + AT.stack;
  const { unwind } = observer.reader!(memoryWith({
    [AT.stack - 8]: longs(SEND + 2, 0, 77, SEND + 4, stack + 44, 0, TEXT + 33),
  }))!;
  assertEquals(unwind({ instruction: TEXT + 1, stack: stack + 8 }), [
    TEXT,
    SEND + 3,
  ]);
  assertEquals(unwind({ args: [1, 77, 1, stack + 44] }), [SEND + 1, SEND + 3]);
  assertEquals(unwind({ args: [1, 78, 1, stack + 44] }), []);
  assertEquals(unwind({ instruction: SEND + 25, stack }), []);
  const endless = observer.reader!(
    memoryWith({ [AT.stack]: longs(...new Array(400).fill(TEXT + 1)) }),
  )!;
  assertEquals(endless.unwind({ instruction: TEXT + 1, stack }).length, 100);
});

Deno.test("Go: an exit has a stack only if it goes through os.Exit, which WebAssembly's memory is searched for", () => {
  const stack = START + AT.stack;
  const exitIn = (first: string, scale: number, thread?: Registers) => {
    const send = TEXT + 64 * scale;
    const words = longs(TEXT + 2, 0, 0, 0, TEXT + 1, 0, send + 4);
    const memory = memoryWith({ [AT.stack - 40]: words }, scale, first);
    return observer.reader!(memory)!.unwindExit(thread)
      .map((address) => address - TEXT);
  };
  const thread = { instruction: TEXT + 1, stack };
  assertEquals(exitIn("os.Exit", 1, thread), [0, 64 + 3]);
  assertEquals(exitIn("fmt.Print", 1, thread), []);
  assertEquals(exitIn("os.Exit", 1 << 16), [0, (64 << 16) + 3]);
  assertEquals(exitIn("fmt.Print", 1 << 16), []);
});

Deno.test("Go: a record of counters has their lines, and is unreadable once its mark is gone", () => {
  const json = '[{"file":"/a.go","lines":[3,4]},{"file":"/b.go","lines":[9]}]';
  const image = layOut(1024, {
    96: "\xffGyre's counters",
    112: longs(START + 500, json.length, 7, 0, 2 ** 40),
    500: json,
  });
  const [counters, ...others] = findCounters(memoryOf(image, START));
  assertEquals(others, []);
  assertEquals(counters!.lines, [
    { file: "/a.go", line: 3 },
    { file: "/a.go", line: 4 },
    { file: "/b.go", line: 9 },
  ]);
  assertEquals(counters!.read(), BigUint64Array.of(7n, 0n, 2n ** 40n));
  image.fill(0);
  assertEquals(counters!.read(), undefined);
});
