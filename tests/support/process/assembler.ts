/** Assembles tiny WebAssembly programs, so that tests need no compiler. */

/** An `i32`, an `i64`, or the `i32` at an address. */
type Argument = number | bigint | { at: number };
/** A call of an import. Its name has the form "module.name", unless it is one of WASI's. */
interface Call {
  name: string;
  args: readonly Argument[];
}
/** Bytes of code, and calls whose function index is still unknown. */
export type Code = readonly (number | Call | Code)[];

export const HEADER: readonly number[] = [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const SECTION = { type: 1, import: 2, func: 3, memory: 5, export: 7, code: 10 };
const KIND = { func: 0, memory: 2 };
const TYPE = { i32: 0x7f, i64: 0x7e, func: 0x60, none: 0x40 };
const OP = {
  unreachable: 0x00,
  loop: 0x03,
  end: 0x0b,
  br: 0x0c,
  call: 0x10,
  drop: 0x1a,
  load: 0x28,
  store: 0x36,
  store8: 0x3a,
  grow: 0x40,
  i32: 0x41,
  i64: 0x42,
};
const PAGES = 16;
/** Each call leaves its error number here. */
export const ERRNO_AT = 0;

export const TRAP: Code = [OP.unreachable];

export function call(name: string, ...args: Argument[]): Code {
  const made = [args.map(push), { name, args }];
  return name === "proc_exit" ? made : [push(ERRNO_AT), made, OP.store, 0, 0];
}

export function store(at: number, value: Argument): Code {
  return [push(at), push(value), OP.store, 0, 0];
}

export function storeText(at: number, text: string): Code {
  return [...new TextEncoder().encode(text)]
    .map((byte, i) => [push(at + i), push(byte), OP.store8, 0, 0]);
}

export function forever(...body: Code[]): Code {
  return [OP.loop, TYPE.none, body, OP.br, 0, OP.end];
}

export function growMemory(pages: number): Code {
  return [push(pages), OP.grow, 0, OP.drop];
}

/** Returns a module whose only function, exported as `entry`, runs the code. */
export function assemble(code: Code, entry = "_start"): Uint8Array {
  const calls: Call[] = [];
  const link = (part: Code[number]): number[] => {
    if (typeof part === "number") return [part];
    if ("name" in part) return [OP.call, ...leb(calls.push(part) - 1)];
    return part.flatMap(link);
  };
  const body = [0, ...link(code), OP.end];
  const main = leb(calls.length);
  return new Uint8Array([
    ...HEADER,
    ...section(SECTION.type, [...calls.map(typeOf), [TYPE.func, 0, 0]]),
    ...section(SECTION.import, calls.map(importOf)),
    ...section(SECTION.func, [main]),
    ...section(SECTION.memory, [[0, PAGES]]),
    ...section(SECTION.export, [
      [...text(entry), KIND.func, ...main],
      [...text("memory"), KIND.memory, 0],
    ]),
    ...section(SECTION.code, [sized(body)]),
  ]);
}

function push(value: Argument): Code {
  if (typeof value === "object") return [push(value.at), OP.load, 0, 0];
  return typeof value === "bigint"
    ? [OP.i64, leb(value)]
    : [OP.i32, leb(value | 0)];
}

function typeOf({ name, args }: Call): number[] {
  const types = args.map((arg) =>
    TYPE[typeof arg === "bigint" ? "i64" : "i32"]
  );
  const results = name === "proc_exit" ? [] : [TYPE.i32];
  return [TYPE.func, ...sized(types), ...sized(results)];
}

function importOf({ name }: Call, index: number): number[] {
  const path = name.includes(".") ? name : `wasi_snapshot_preview1.${name}`;
  return [...path.split(/\.(.*)/, 2).flatMap(text), KIND.func, ...leb(index)];
}

function section(id: number, items: number[][]): number[] {
  return [id, ...sized([...leb(items.length), ...items.flat()])];
}

function text(value: string): number[] {
  return sized([...new TextEncoder().encode(value)]);
}

function sized(bytes: number[]): number[] {
  return [...leb(bytes.length), ...bytes];
}

/** Encodes a number as signed LEB128, which is also valid where an unsigned one is expected. */
function leb(value: number | bigint): number[] {
  const big = BigInt(value);
  return big >= -64n && big < 64n
    ? [Number(big & 127n)]
    : [Number(big & 127n) | 128, ...leb(big >> 7n)];
}
