/** Reads the stack of a thread at a lock, as far as frame pointers prove it. */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { Elf } from "../../languages/shared/elf.ts";
import { hexAt } from "../../languages/shared/machine_code.ts";
import type { Executable } from "./executable.ts";
import { readProcBytes } from "./libc.ts";
import type { Tracee } from "./tracee.ts";
import { REGISTERS } from "./x86_64.ts";

/**
 * Without optimization, a library may need ten calls to get from the user's
 * code to a lock.
 */
const MAX_DEPTH = 16;
const WORD_BYTES = 8;
/** The number of bytes of code that the two patterns below may need. */
const PATTERN_BYTES = 8;
/**
 * Matches the start of a function that sets up a frame pointer, in hex:
 * `push rbp; mov rbp, rsp`, perhaps after `endbr64`.
 */
const PROLOGUE = /^(f30f1efa)?554889e5/;
/** Matches `jmp [rip + …]`, which leads to a function of a shared library. */
const LIBRARY_JUMP = /^ff25/;
/** Matches the name of a section with the program's code, or with such jumps. */
const CODE_SECTION = /^\.(plt|text)/;

/**
 * The place of an instruction's return address: on top of the stack, beside the
 * frame pointer, or unknown.
 */
type ReturnPlace = "top" | "frame" | "unknown";

/**
 * Says where an instruction's return address is. Returns `undefined` for an
 * address outside the program's code.
 */
type ReturnPlaceFinder = (address: number) => ReturnPlace | undefined;

/**
 * The finder of each program. Most runs read no stack, so the program's code is
 * read on first use.
 */
const finders = new WeakMap<Executable, ReturnPlaceFinder>();

/**
 * Returns the thread's instruction and the calls that have led to it, as
 * addresses in its file.
 *
 * @param offset The distance from an address in the file to the one in memory.
 */
export function readStack(
  thread: Tracee,
  executable: Executable,
  offset: number,
): number[] {
  const returnPlaceOf = getOrInsert(
    finders,
    executable,
    () => createFinder(thread.tid, executable),
  );
  const stack: number[] = [];
  let address = thread.get(REGISTERS.instruction) - offset;
  let frame = thread.get(REGISTERS.frame);
  while (stack.length < MAX_DEPTH) {
    const place = returnPlaceOf(address);
    if (place === undefined) break;
    stack.push(address);
    if (place === "unknown") break;
    // A frame starts with the caller's frame pointer and the return address.
    const slot = place === "top"
      ? thread.get(REGISTERS.stack)
      : frame + WORD_BYTES;
    // A return address may belong to the next line, but the byte before it is
    // part of the call.
    address = thread.wordAt(slot) - offset - 1;
    if (place === "frame") frame = thread.wordAt(frame);
  }
  return stack;
}

function createFinder(pid: number, { runtime }: Executable): ReturnPlaceFinder {
  const elf = new Elf(readProcBytes(`${pid}/exe`));
  const sections = elf.sections.filter(({ name }) => CODE_SECTION.test(name));
  const functions = elf.functions();
  return (address) => {
    const contains = ({ start, end }: { start: number; end: number }) =>
      start <= address && address < end;
    const section = sections.find(contains);
    if (section === undefined) return undefined;
    if (runtime?.hasFramePointers) return "frame";
    const codeAt = (at: number) =>
      hexAt(section.bytes, at - section.start, PATTERN_BYTES);
    const entry = functions.find(contains)?.start;
    // In both places, nothing has been pushed since the call.
    if (entry === address || LIBRARY_JUMP.test(codeAt(address))) return "top";
    if (!entry) return "unknown";
    return PROLOGUE.test(codeAt(entry)) ? "frame" : "unknown";
  };
}
