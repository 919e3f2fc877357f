/**
 * Decides whether a Go program works with a non-blocking stdin. `os.Stdin`
 * hides the difference: it waits in Go's poller. Any other reader of descriptor
 * 0 would get the error EAGAIN. A read in the user's own assembly code goes
 * unnoticed. Such a program needs a wrapper script, which keeps stdin blocking.
 */
import { anyOf } from "../../util/any_of.ts";
import type { Elf, Section, Span } from "../shared/elf.ts";
import { scan, startsOf, targetOf } from "../shared/machine_code.ts";
import { functionsOf, readBuildInfo } from "./tables.ts";

/** Before Go 1.21, `os.Stdin.Fd()` made the descriptor block again. */
const FIRST_MINOR_VERSION = 21;
/** A program without this function reads its input in some other way. */
const READ_OF_FILE = "internal/poll.(*FD).Read";
/**
 * With these functions, a program could pass stdin to other code, or notice the
 * poller. The linker drops them if they are unused.
 */
const UNSAFE_ANYWHERE =
  /^(syscall\.(forkExec|Exec)|plugin\.open|internal\/poll\.setDeadlineImpl|os\.\(\*rawConn\)\.Read)$/;
/** Matches the system calls that read or change a descriptor, and those that may do anything. */
const SYSTEM_CALL =
  /^(syscall|golang\.org\/x\/sys\/unix)\.(p?read|splice|dup|fcntl|setNonblock|(raw)?syscall6?\b)/;
/** Matches the functions that wrap a descriptor in another `os.File`. */
const NEW_FILE = /^os\.newFile/;
/** Matches the function through which Go calls C. */
const CALL_OF_C = /^runtime\.cgocall\b/;
/**
 * These functions can read or change a descriptor without `os.Stdin`. Most
 * programs contain some, so only their callers matter.
 */
const RAW_ACCESS = anyOf([SYSTEM_CALL, NEW_FILE, CALL_OF_C], "i");
/**
 * Matches the functions that yield. While a goroutine yields in a loop, the
 * scheduler checks its poller only every 10 ms, whereas a blocking read would
 * return at once.
 */
const YIELD = /^runtime\.(Gosched|gosched_m)$/;
/**
 * The packages that may use `RAW_ACCESS` and `YIELD`. They do so only for their
 * own descriptors, or on behalf of their callers.
 */
const TRUSTED =
  /^(runtime|internal|syscall|os|time|net|crypto|golang\.org\/x\/sys\/unix)[./]/;
/** The sections with variables and function values. Go 1.27 keeps the latter in `.go.func`. */
const DATA = /^\.(data|rodata|go\.func)/;
/**
 * Matches a function that every program uses as a value. If the search for
 * function values misses this function, the search is unreliable.
 */
const KNOWN_VALUE = /^runtime\.forcegchelper$/;
/** The instructions that refer to a function by a relative address. */
const REFERENCES = [
  { opcode: 0xe8, addressOffset: 1 }, // call
  { opcode: 0x8d, addressOffset: 2 }, // lea
] as const;
const WORD_BYTES = 8;

/**
 * Whether a program certainly works with a non-blocking stdin. In case of doubt
 * it returns false, which only costs speed.
 */
export function canPollInput(elf: Elf): boolean {
  const code = elf.section(".text");
  if (!hasRecentGo(elf) || !code) return false;
  const functions = functionsOf(elf);
  if (!functions.some(({ name }) => name === READ_OF_FILE)) return false;
  if (!findsKnownCall(code, functions)) return false;
  if (functions.some(({ name }) => UNSAFE_ANYWHERE.test(name))) return false;
  return !mayUseRiskyFunction(elf, code, functions);
}

function hasRecentGo(elf: Elf): boolean {
  const [, minor] = /go1\.(\d+)/.exec(readBuildInfo(elf)) ?? [];
  return minor !== undefined && Number(minor) >= FIRST_MINOR_VERSION;
}

/**
 * Whether untrusted code may call a function of `RAW_ACCESS` or `YIELD`,
 * directly or through a function value. A function value is the address of a
 * constant that points to the function.
 */
function mayUseRiskyFunction(
  elf: Elf,
  code: Section,
  functions: readonly Span[],
): boolean {
  const data = elf.sections.filter(({ name }) => DATA.test(name));
  const knownValues = pointersTo(startsOf(functions, KNOWN_VALUE), data);
  const isSearchReliable = knownValues.length > 0;
  if (!isSearchReliable) return true;

  const riskyFunctions = [RAW_ACCESS, YIELD].flatMap((pattern) =>
    startsOf(functions, pattern)
  );
  const functionValues = pointersTo(riskyFunctions, data);
  // Any code could call a function value that is stored in a variable.
  const isInVariable = pointersTo(functionValues, data).length > 0;
  if (isInVariable) return true;

  const targets = new Set([...riskyFunctions, ...functionValues]);
  return functions.some((caller) =>
    !TRUSTED.test(caller.name) && refersTo(code, caller, targets)
  );
}

/**
 * Checks the search for calls on a call that every node has. The check fails if
 * the names are obfuscated or have changed, or if the addresses are wrong, as
 * in a stripped program with cgo.
 */
function findsKnownCall(code: Section, functions: readonly Span[]): boolean {
  const caller = functions.find(({ name }) => name === "syscall.read");
  const callee = new Set(startsOf(functions, /^syscall\.Syscall$/));
  return caller !== undefined && refersTo(code, caller, callee);
}

/** Whether a function calls one of some addresses, or loads it. */
function refersTo(
  code: Section,
  caller: Span,
  targets: ReadonlySet<number>,
): boolean {
  const isTarget = (at: number) =>
    targets.has(code.start + targetOf(code.bytes, at));
  return REFERENCES.some(({ opcode, addressOffset }) =>
    scan(code, caller, opcode, (at) => isTarget(at + addressOffset)).length > 0
  );
}

/**
 * Returns the addresses of the words that point to one of the targets.
 * Addresses in a file fit into 32 bits.
 */
function pointersTo(
  targets: readonly number[],
  sections: readonly Section[],
): number[] {
  const wanted = new Set(targets);
  const pointers: number[] = [];
  for (const { bytes, start } of sections) {
    for (let at = 0; at + WORD_BYTES <= bytes.length; at += WORD_BYTES) {
      if (!wanted.has(bytes.readUint32LE(at))) continue;
      const upperHalf = bytes.readUint32LE(at + WORD_BYTES / 2);
      if (upperHalf === 0) pointers.push(start + at);
    }
  }
  return pointers;
}
