/** Parts of WASI programs for tests. */
import {
  assemble,
  call,
  type Code,
  forever,
  store,
  storeText,
} from "./assembler.ts";

export const [STDIN, STDOUT, STDERR, ROOT] = [0, 1, 2, 3];
/** Addresses: the result of a call, a list of buffers, and free memory. */
export const [RESULT_AT, IOVEC_AT, DATA_AT] = [8, 16, 1024];
const [SUBSCRIPTIONS_AT, SUBSCRIPTION_BYTES] = [128, 48];
export const EVENTS_AT = 512;
export const CLOCK = { wall: 0, monotonic: 1 };
const BUFFER_BYTES = 100_000;

type Length = Parameters<typeof store>[1];

function transfer(name: string, fd: number, at: number, length: Length): Code {
  return [
    store(IOVEC_AT, at),
    store(IOVEC_AT + 4, length),
    call(name, fd, IOVEC_AT, 1, RESULT_AT),
  ];
}

export function write(fd: number, at: number, length: Length): Code {
  return transfer("fd_write", fd, at, length);
}

export function print(fd: number, text: string): Code {
  return [storeText(DATA_AT, text), write(fd, DATA_AT, text.length)];
}

export function read(fd: number): Code {
  return transfer("fd_read", fd, DATA_AT, BUFFER_BYTES);
}

/** Reads once, and writes the bytes to stdout. */
export function copy(fd: number): Code {
  return [read(fd), write(STDOUT, DATA_AT, { at: RESULT_AT })];
}

export const CAT: Code = forever(copy(STDIN));

/** Opens or creates a file, for appending. The first one gets the descriptor 4. */
export function open(path: string): Code {
  const [create, append] = [1, 1];
  const where = [ROOT, 0, DATA_AT, path.length];
  return [
    storeText(DATA_AT, path),
    call("path_open", ...where, create, 0n, 0n, append, RESULT_AT),
  ];
}

/** Waits for timeouts and for input. The user data of each is its index. */
export function poll(
  ...awaited: ("stdin" | { ns: bigint; clock?: number; absolute?: boolean })[]
): Code {
  const subscriptions = awaited.map((one, i) => {
    const fields = one === "stdin" ? [i, 0, 1] : [
      ...[i, 0, 0, 0, one.clock ?? CLOCK.monotonic, 0],
      ...[one.ns & 0xffffffffn, one.ns >> 32n, 0, 0, one.absolute ?? false],
    ];
    const at = SUBSCRIPTIONS_AT + i * SUBSCRIPTION_BYTES;
    return fields.map((field, word) => store(at + 4 * word, Number(field)));
  });
  return [
    subscriptions,
    call("poll_oneoff", SUBSCRIPTIONS_AT, EVENTS_AT, awaited.length, RESULT_AT),
  ];
}

/** Calls a function with the path of a program, which is not executable. */
export async function withProgram<T>(
  program: Code | Uint8Array,
  use: (path: string) => T | Promise<T>,
): Promise<T> {
  const path = Deno.makeTempFileSync({ suffix: ".wasm" });
  try {
    const bytes = program instanceof Uint8Array ? program : assemble(program);
    Deno.writeFileSync(path, bytes);
    return await use(path);
  } finally {
    Deno.removeSync(path);
  }
}
