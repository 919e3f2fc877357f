/** Made-up projects, tools, executables and memory. */
import { Buffer } from "node:buffer";
import { dirname, join } from "node:path";
import process from "node:process";
import type { Compiler, Source } from "../../../lib/tools/languages/runtime.ts";
import { Elf } from "../../../lib/tools/languages/shared/elf.ts";
import type { Memory } from "../../../lib/tools/languages/shared/observer.ts";
import { isWindows } from "../../../lib/tools/system/system.ts";
import { temporaryFolder, test } from "../permissions.ts";
import { fakeProcesses } from "../system/fake_processes.ts";

/** Registers a test whose paths have forward slashes. */
export function posixTest(name: string, fn: () => void | Promise<void>) {
  test({ name, fn, ignore: isWindows });
}

let parent: string | undefined;

/** Creates a folder with some files. They all have the same time, and those with `#!` or ELF's mark are executable. */
export function folderWith(files: Record<string, string | Uint8Array> = {}) {
  const folder = Deno.makeTempDirSync({ dir: parent ??= temporaryFolder() });
  for (const [name, contents] of Object.entries(files)) {
    const path = join(folder, name);
    const bytes = Buffer.from(contents);
    const isProgram = /^(#!|.ELF)/.test(bytes.toString("latin1"));
    Deno.mkdirSync(dirname(path), { recursive: true });
    Deno.writeFileSync(path, bytes, { mode: isProgram ? 0o755 : 0o644 });
    touch(path, 0);
  }
  return folder;
}

/** Dates a file some seconds after those of `folderWith`. */
export function touch(path: string, seconds: number) {
  Deno.utimeSync(path, 1000 + seconds, 1000 + seconds);
}

export function sourceIn(
  folder: string,
  compiler: Compiler,
  file?: string,
): Source {
  return { compiler, typed: "src", folder, file };
}

/** Sets or unsets environment variables until the result is disposed of. */
export function withVariables(variables: Record<string, string | undefined>) {
  const { env } = process;
  // Deno.env would change them for the tests in other threads, too.
  process.env = { ...env, ...variables };
  return { [Symbol.dispose]: () => void (process.env = env) };
}

/** Answers the commands of tools with their stdout. A thrown error is a failure with that stderr. Gyre's cache starts empty. */
export function fakeTools(answer: (command: string[]) => string | void) {
  const calls: { line: string; env: Record<string, string | undefined> }[] = [];
  const variables = withVariables({ XDG_CACHE_HOME: folderWith() });
  const processes = fakeProcesses((child) => {
    calls.push({ line: child.command.join(" "), env: child.options.env! });
    queueMicrotask(() => {
      try {
        child.stdout.write(answer(child.command) ?? "");
        child.end(0);
      } catch (error) {
        child.stderr.write((error as Error).message);
        child.end(1);
      }
    });
  });
  return {
    calls,
    [Symbol.dispose]() {
      processes[Symbol.dispose]();
      variables[Symbol.dispose]();
    },
  };
}

export function ints(...values: number[]) {
  return Buffer.from(Int32Array.from(values).buffer);
}

export function longs(...values: number[]) {
  return Buffer.from(BigInt64Array.from(values, BigInt).buffer);
}

/** Returns bytes that are 0, except for some parts at their offsets. */
export function layOut(size: number, parts: Record<number, Buffer | string>) {
  const bytes = Buffer.alloc(size);
  for (const [at, part] of Object.entries(parts)) {
    bytes.set(
      typeof part === "string" ? Buffer.from(part, "latin1") : part,
      Number(at),
    );
  }
  return bytes;
}

export function memoryOf(bytes: Buffer, start: number): Memory {
  const read = (address: number, length: number) => {
    const part = Buffer.alloc(length);
    if (address >= start) {
      part.set(bytes.subarray(address - start, address - start + length));
    }
    return part;
  };
  const word = (address: number) => Number(read(address, 8).readBigUint64LE());
  return { start, end: start + bytes.length, read, word };
}

type Section = [name: string, address: number, bytes: Buffer, link?: number];

/** Returns a program with some sections, which are numbered from 0. */
export function elfWith(...own: Section[]) {
  const names = [...own.map(([name]) => name), ".shstrtab"];
  const text = `\0${names.join("\0")}\0`;
  const sections: Section[] = [...own, [".shstrtab", 0, Buffer.from(text)]];
  let offset = 64 * (1 + sections.length);
  const headers = sections.map(([name, address, bytes, link = 0]) => {
    const place = longs(address, offset, bytes.length, link);
    offset += bytes.length;
    return layOut(64, { 0: ints(text.indexOf(`\0${name}\0`) + 1), 16: place });
  });
  const counts = Buffer.of(sections.length, 0, own.length, 0);
  const header = layOut(64, { 24: longs(0x1234), 40: longs(64), 60: counts });
  return new Elf(
    Buffer.concat([
      header,
      ...headers,
      ...sections.map((section) => section[2]),
    ]),
  );
}

/** Returns a table of symbols and that of their names, which must be the first two sections. */
export function symbolTable(
  name: string,
  symbols: [name: string, start: number, size: number, info?: number][],
): Section[] {
  const names = `\0${symbols.map(([name]) => name).join("\0")}\0`;
  const entries = symbols.map(([name, start, size, info = 0x12]) =>
    Buffer.concat([
      ints(names.indexOf(`\0${name}\0`) + 1, info),
      longs(start, size),
    ])
  );
  return [
    [name, 0, Buffer.concat(entries), 1],
    [".strtab", 0, Buffer.from(names)],
  ];
}

/** Returns an instruction at `address` that refers to `target`. */
export function referring(opcode: string, address: number, target: number) {
  const start = Buffer.from(opcode, "hex");
  return Buffer.concat([start, ints(target - address - start.length - 4)]);
}
