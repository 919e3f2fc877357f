/** Loads glibc through Deno's FFI. */
import { type CFunctions, useLibc } from "./libc.ts";

const INT = "i32";
const LONG = "i64";
const POINTER = "buffer";

type CType = typeof INT | typeof LONG | typeof POINTER;

interface Signature {
  parameters: CType[];
  result: CType;
  /**
   * The function's name in C, if that differs. FFI needs one entry for each way
   * to call a variadic function.
   */
  name?: string;
}

function returnsInt(...parameters: CType[]): Signature {
  return { parameters, result: INT };
}

function returnsLong(...parameters: CType[]): Signature {
  return { parameters, result: LONG };
}

// deno-fmt-ignore
const SIGNATURES: Readonly<Record<keyof CFunctions, Signature>> = {
  ptrace: returnsInt(INT, INT, LONG, LONG),
  ptraceInto: { name: "ptrace", ...returnsInt(INT, INT, LONG, POINTER) },
  waitpid: returnsInt(INT, POINTER, INT),
  process_vm_readv: returnsInt(INT, POINTER, LONG, POINTER, LONG, LONG),
  process_vm_writev: returnsInt(INT, POINTER, LONG, POINTER, LONG, LONG),
  syscall: returnsInt(LONG, INT, INT, INT),
  syscallInto: { name: "syscall", ...returnsInt(LONG, INT, POINTER) },
  queueSignal: { name: "syscall", ...returnsInt(LONG, INT, INT, INT, POINTER) },
  syscallFilling: { name: "syscall", ...returnsInt(LONG, INT, POINTER, LONG) },
  open: returnsInt(POINTER, INT),
  read: returnsInt(INT, POINTER, LONG),
  write: returnsInt(INT, POINTER, LONG),
  close: returnsInt(INT),
  poll: returnsInt(POINTER, LONG, INT),
  fcntl: returnsInt(INT, INT, INT),
  pipe2: returnsInt(POINTER, INT),
  memfd_create: returnsInt(POINTER, INT),
  mmap: returnsLong(LONG, LONG, INT, INT, INT, LONG),
  munmap: returnsInt(LONG, LONG),
  kill: returnsInt(INT, INT),
  sigaction: returnsInt(INT, POINTER, POINTER),
  dlsym: returnsLong(LONG, POINTER),
  timer_create: returnsInt(INT, POINTER, POINTER),
  timer_settime: returnsInt(LONG, INT, POINTER, POINTER),
  timer_delete: returnsInt(LONG),
  personality: returnsInt(INT),
  sched_getcpu: returnsInt(),
  sched_getaffinity: returnsInt(INT, LONG, POINTER),
  sched_setaffinity: returnsInt(INT, LONG, POINTER),
  posix_spawn: returnsInt(POINTER, POINTER, POINTER, POINTER, POINTER, POINTER),
  posix_spawnattr_setflags: returnsInt(POINTER, INT),
  posix_spawnattr_setsigdefault: returnsInt(POINTER, POINTER),
  posix_spawn_file_actions_adddup2: returnsInt(POINTER, INT, INT),
  posix_spawn_file_actions_addchdir_np: returnsInt(POINTER, POINTER),
  posix_spawn_file_actions_destroy: returnsInt(POINTER),
  __errno_location: returnsLong(),
};

/**
 * Lets the tracer on this thread call glibc.
 *
 * @throws {Error} Deno lacks the permission, or glibc is missing or too old.
 */
export function loadGlibc(): void {
  const { dlopen, UnsafePointer, UnsafePointerView } = globalThis.Deno;
  const { symbols } = dlopen("libc.so.6", SIGNATURES);
  useLibc({
    ...symbols as unknown as CFunctions,
    addressOf(bytes) {
      return Number(UnsafePointer.value(UnsafePointer.of(bytes)));
    },
    memoryAt(address, size) {
      const pointer = UnsafePointer.create(address);
      if (pointer === null) throw new Error("can't read memory at address 0");
      return UnsafePointerView.getArrayBuffer(pointer, size);
    },
  });
}
