/**
 * Turns the log of the Rust observer into a report. The observer, in
 * `embedded/observer.rs`, runs inside a node. It logs a binary entry with a
 * stack of addresses for each write to stdout, for a call of `exit`, and for
 * each thread at the end of the run.
 */
import { Buffer } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { orElse } from "../../../util/or_else.ts";
import type { Frame, Observer, ProbedProgram } from "../runtime.ts";
import { Elf } from "../shared/elf.ts";
import { framesAt } from "../shared/native_frames.ts";
import type { Report, Stack } from "../shared/observer.ts";
import { countLines } from "./counts.ts";
import { type MappedFunction, readCoverageMap } from "./coverage_map.ts";
import {
  findRunningStack,
  findSendingStack,
  findWaitingStacks,
  FUNCTION_START,
  ownCalls,
  type Thread,
} from "./stacks.ts";

/** The kinds of entries, which are numbered from 1. */
const KINDS = [
  "write",
  "thread",
  "blocked",
  "blocked-reader",
  "counters",
  "copy",
  "exit",
] as const;
/** The offsets in an entry. Its addresses are followed by its data. */
const OFFSETS = { kind: 0, addressCount: 4, dataBytes: 8, addresses: 12 };
const ADDRESS_BYTES = 4;
/** Matches the function in which Tokio copies output for the thread that writes it. */
const TOKIO_WRITE =
  /tokio::io::(stdout::Stdout|blocking::Blocking)\b.*poll_write/;

/** An entry in the observer's log. */
export interface Entry {
  kind: typeof KINDS[number];
  addresses: number[];
  data: Buffer;
}

/**
 * A cache of the frames at each address. Looking them up is slow, and the nodes
 * of a run share most addresses.
 */
const frameCaches = new WeakMap<ProbedProgram, Map<number, Frame[]>>();
/** The coverage map of each program, or `undefined` if it can't be read. */
const coverageMaps = new WeakMap<ProbedProgram, MappedFunction[] | undefined>();

/** The observer for Rust. */
export const observer: Observer = {
  // Programs without the observer must ignore the signal, because launchers
  // such as uv are written in Rust, too.
  signal: "SIGURG",
  translate,
  functionStart: FUNCTION_START,
};

async function translate(
  _contents: unknown,
  path: string,
  program: ProbedProgram,
): Promise<Report> {
  const entries = parseLog(readFileSync(`${path}.log`));
  const framesByAddress = await lookUpFrames(program, entries);
  const framesOf = ({ addresses }: Entry) =>
    addresses.flatMap((address) => framesByAddress.get(address) ?? []);
  const threads = threadsIn(entries, framesOf);
  const running = findRunningStack(threads);
  const entryOf = (wanted: Entry["kind"]) =>
    entries.find(({ kind }) => kind === wanted);
  // The counts need each thread's unfinished calls. A running thread may stand
  // between two source lines, which hides its call.
  const counters = running ? undefined : entryOf("counters");
  const functions = counters && coverageMapOf(program);
  const unfinished = threads.flatMap(({ frames }) => frames);
  const counts = functions && countLines(functions, counters.data, unfinished);
  const exit = entryOf("exit");
  return {
    runtime: "Rust",
    builtMs: statSync(program.bin).mtimeMs,
    ...writesIn(entries, framesOf),
    waiting: findWaitingStacks(threads),
    running,
    counts,
    exit: exit && ownCalls(framesOf(exit)),
  };
}

function coverageMapOf(program: ProbedProgram): MappedFunction[] | undefined {
  const read = () => readCoverageMap(new Elf(readFileSync(program.bin)));
  return getOrInsert(coverageMaps, program, () => orElse(read, undefined));
}

/**
 * Adds the frames at the entries' addresses to the program's cache, and returns
 * that cache.
 *
 * @throws {Error} No address could be looked up.
 */
async function lookUpFrames(
  program: ProbedProgram,
  entries: readonly Entry[],
): Promise<ReadonlyMap<number, Frame[]>> {
  const cache = getOrInsert(frameCaches, program, () => new Map());
  const newAddresses = entries
    .flatMap(({ addresses }) => addresses)
    .filter((address) => !cache.has(address));
  if (newAddresses.length > 0) {
    for (const [address, frames] of await framesAt(program.bin, newAddresses)) {
      cache.set(address, frames);
    }
  }
  if (cache.size === 0) {
    throw new Error("addr2line is missing or has failed: install binutils");
  }
  return cache;
}

/** Splits the observer's log into its entries. */
export function parseLog(log: Buffer): Entry[] {
  const entries: Entry[] = [];
  let rest = log;
  while (rest.length > 0) {
    const kind = KINDS[rest.readUint32LE(OFFSETS.kind) - 1];
    // The kind is still 0 if the run ended while a thread was adding the entry.
    if (kind === undefined) break;
    const addresses = Array.from(
      { length: rest.readUint32LE(OFFSETS.addressCount) },
      (_, i) => rest.readUint32LE(OFFSETS.addresses + i * ADDRESS_BYTES),
    );
    const start = OFFSETS.addresses + addresses.length * ADDRESS_BYTES;
    const end = start + rest.readUint32LE(OFFSETS.dataBytes);
    entries.push({ kind, addresses, data: rest.subarray(start, end) });
    rest = rest.subarray(end);
  }
  return entries;
}

/** Returns the threads that the observer saw at the end of the run. */
export function threadsIn(
  entries: readonly Entry[],
  framesOf: (entry: Entry) => Frame[],
): Thread[] {
  return entries
    .filter(({ kind }) => kind === "thread" || kind.startsWith("blocked"))
    .map((entry) => ({
      frames: framesOf(entry),
      isBlocked: entry.kind !== "thread",
      readsInput: entry.kind === "blocked-reader",
    }));
}

/**
 * Joins the writes into whole lines, each with the stack of its last write.
 * Rust writes a short line only at its line break, so this gives a long line
 * the stack that a short one would have.
 */
export function writesIn(
  entries: readonly Entry[],
  framesOf: (entry: Entry) => Frame[],
): Pick<Report, "stacks" | "writes"> {
  const stacks: Stack[] = [];
  const writes: [number, string][] = [];
  const stackIndices = new Map<string, number>();
  let parts: Buffer[] = [];
  for (const entry of outputIn(entries, framesOf)) {
    parts.push(entry.data);
    if (!entry.data.includes("\n")) continue;
    const index = getOrInsert(stackIndices, entry.addresses.join(), () => {
      stacks.push(findSendingStack(framesOf(entry)));
      return stacks.length - 1;
    });
    writes.push([index, Buffer.concat(parts).toString()]);
    parts = [];
  }
  return { stacks, writes };
}

/**
 * Returns the entries with output. Tokio writes in a thread of its own, so only
 * its copies have the sender's stack.
 */
function outputIn(
  entries: readonly Entry[],
  framesOf: (entry: Entry) => Frame[],
): Entry[] {
  const written = entries.filter(({ kind }) => kind === "write");
  const isTokioCopy = (entry: Entry) =>
    entry.kind === "copy" &&
    framesOf(entry).some(({ name }) => TOKIO_WRITE.test(name));
  const copied = entries.filter(isTokioCopy).map((entry) => {
    const line = entry.data.toString().trimEnd();
    return { ...entry, data: Buffer.from(`${line}\n`) };
  });
  // Tokio copies output for stderr in the same function. At most one copy for
  // stdout can still be unwritten, so more copies mean that some were for
  // stderr, and can't be trusted.
  const writtenLines = written.filter(({ data }) => data.includes("\n")).length;
  if (copied.length > writtenLines + 1) return written;
  // The first write of a text gives its stack, so the copies come first.
  return [...copied, ...written];
}
