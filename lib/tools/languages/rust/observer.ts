/** Turns the records of embedded/observer.rs into a report. */
import { Buffer } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { Frame, Observer, ProbedProgram } from "../runtime.ts";
import { framesAt } from "../shared/native_frames.ts";
import type { Report, Stack } from "../shared/observer.ts";
import { countsOf } from "./counts.ts";
import { FUNCTION_START, runningOf, senderOf, waitingOf } from "./stacks.ts";

/** The kinds of records, which are numbered from 1. */
const KINDS = [
  "write",
  "thread",
  "blocked",
  "blocked-reader",
  "profile",
  "copy",
] as const;
const HEADER_SIZE = 12;
const NEEDS_LLVM = "that needs llvm-tools (rustup component add llvm-tools)";
const TOKIO_WRITE =
  /tokio::io::(stdout::Stdout|blocking::Blocking)\b.*poll_write/;

interface Entry {
  kind: typeof KINDS[number];
  addresses: number[];
  data: Buffer;
}

/** The frames at each address. Looking them up is slow, and the nodes of a run share most. */
const knownFrames = new WeakMap<ProbedProgram, Map<number, Frame[]>>();

export const observer: Observer = {
  // Programs without the observer must ignore it. Launchers such as uv are written in Rust.
  signal: "SIGURG",
  translate,
  functionStart: FUNCTION_START,
};

async function translate(
  _: unknown,
  path: string,
  program: ProbedProgram,
): Promise<Report> {
  const entries = entriesIn(readFileSync(`${path}.log`));
  const known = getOrInsert(knownFrames, program, () => new Map());
  const unknown = entries.flatMap(({ addresses }) =>
    addresses.filter((one) => !known.has(one))
  );
  if (unknown.length > 0) {
    for (const found of await framesAt(program.bin, unknown)) {
      known.set(...found);
    }
  }
  if (known.size === 0) {
    throw new Error("addr2line is missing or has failed: install binutils");
  }
  const framesOf = ({ addresses }: Entry) =>
    addresses.flatMap((one) => known.get(one) ?? []);
  const threads = entries.filter(({ kind }) =>
    kind === "thread" || kind.startsWith("blocked")
  ).map((entry) => ({
    frames: framesOf(entry),
    isBlocked: entry.kind !== "thread",
    readsInput: entry.kind === "blocked-reader",
  }));
  const running = runningOf(threads);
  // A thread that computes may stand between two lines, which would hide its unfinished call.
  const profile = running
    ? undefined
    : entries.find(({ kind }) => kind === "profile");
  const counts = profile &&
    await countsOf(
      program,
      profile.data,
      `${path}.profile`,
      threads.flatMap(({ frames }) => frames),
    );
  return {
    runtime: "Rust",
    builtMs: statSync(program.bin).mtimeMs,
    ...writesIn(entries, framesOf),
    waiting: waitingOf(threads),
    running,
    counts,
    needsTool: profile && !counts ? NEEDS_LLVM : undefined,
  };
}

function entriesIn(log: Buffer): Entry[] {
  const entries: Entry[] = [];
  for (let at = 0; at < log.length;) {
    const word = (i: number) => log.readUint32LE(at + 4 * i);
    const kind = KINDS[word(0) - 1];
    if (kind === undefined) break; // the signal came while a thread added it
    const addresses = Array.from({ length: word(1) }, (_, i) => word(3 + i));
    const start = at + HEADER_SIZE + 4 * addresses.length;
    at = start + word(2);
    entries.push({ kind, addresses, data: log.subarray(start, at) });
  }
  return entries;
}

/** Rust buffers a short line until its end. Long lines get the stack of their end, too. */
function writesIn(
  entries: readonly Entry[],
  framesOf: (entry: Entry) => Frame[],
): Pick<Report, "stacks" | "writes"> {
  const stacks: Stack[] = [];
  const writes: [number, string][] = [];
  const indices = new Map<string, number>();
  const parts: Buffer[] = [];
  const written = entries.filter(({ kind }) => kind === "write");
  const copied = entries.filter((entry) =>
    entry.kind === "copy" &&
    framesOf(entry).some(({ name }) => TOKIO_WRITE.test(name))
  ).map((entry) => ({
    ...entry,
    data: Buffer.from(`${entry.data.toString().trimEnd()}\n`),
  }));
  // Tokio's stderr uses the same function. Only the last copy for stdout may be unwritten.
  const areMessages = copied.length <=
    written.filter(({ data }) => data.includes("\n")).length + 1;
  // The first write of a text gives its stack, so copies come before the writes of Tokio's thread.
  for (const entry of areMessages ? [...copied, ...written] : written) {
    parts.push(entry.data);
    if (!entry.data.includes("\n")) continue;
    const key = entry.addresses.join();
    const addStack = () => stacks.push(senderOf(framesOf(entry))) - 1;
    const index = getOrInsert(indices, key, addStack);
    writes.push([index, Buffer.concat(parts.splice(0)).toString()]);
  }
  return { stacks, writes };
}
