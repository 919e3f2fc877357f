/**
 * Starts a program under `ptrace`. A shell starts first and waits, so that Gyre
 * can attach to it before it becomes the program. Gyre never traces any process
 * that it hasn't started.
 */
import { cString, errno, libc } from "./libc.ts";
import { EVENT, longs, PTRACE, SIGNAL, viewOf } from "./linux.ts";
import { Tracee } from "./tracee.ts";

/** This option of `ptrace` tells the end of a system call from a SIGTRAP. */
const MARK_CALLS = 1;
/** This option kills all tracees when the tracer ends, however it ends. */
const KILL_ON_EXIT = 1 << 20;
const OPTIONS = Object.values(EVENT)
  .reduce((all, event) => all | 1 << event, MARK_CALLS | KILL_ON_EXIT);
/**
 * Flags of `posix_spawn`: a process group of its own, default signal handlers,
 * and no blocked signals.
 */
const SPAWN_FLAGS = 2 | 4 | 8;
/** More than the size of glibc's structures for `posix_spawn`. */
const STRUCT_SIZE = 512;
const POINTER_SIZE = 8;
const ADDR_NO_RANDOMIZE = 0x40000;
/**
 * The shell's script: it prints a line to say that it is ready, and starts the
 * program once it has read a line. If Gyre ends first, so does the shell.
 */
const SCRIPT = 'echo; read _ && exec "$@"';

/** The kernel refuses a part of tracing. The message names the system call. */
export class Refused extends Error {}

/** Options of {@linkcode spawn}. */
export interface Command {
  argv: readonly string[];
  env: Readonly<Record<string, string | undefined>>;
  cwd: string;
  /** The descriptors for the program's stdin, stdout and stderr. */
  fds: readonly number[];
}

/**
 * Starts the shell that will become the program, with fixed addresses.
 *
 * @returns The shell's process id.
 * @throws {Refused}
 */
export function spawn({ argv, env, cwd, fds }: Command): number {
  const actions = new Uint8Array(STRUCT_SIZE);
  const attributes = new Uint8Array(STRUCT_SIZE);
  const allSignals = new Uint8Array(STRUCT_SIZE).fill(0xff);
  const words = encodeTextList(["sh", "-c", SCRIPT, "sh", ...argv]);
  // Deno lists its variables in a random order.
  const variables = encodeTextList(
    Object.entries(env).flatMap(([name, value]) =>
      value === undefined ? [] : `${name}=${value}`
    ).sort(),
  );
  const pid = new Uint8Array(4);
  // The child inherits this thread's personality, which is restored afterwards.
  const oldPersonality = libc.personality(ADDR_NO_RANDOMIZE);
  if (oldPersonality === -1) throw new Refused("personality");
  fds.forEach((fd, i) => libc.posix_spawn_file_actions_adddup2(actions, fd, i));
  libc.posix_spawn_file_actions_addchdir_np(actions, cString(cwd));
  libc.posix_spawnattr_setsigdefault(attributes, allSignals);
  libc.posix_spawnattr_setflags(attributes, SPAWN_FLAGS);
  const shell = cString("/bin/sh");
  const error = libc
    .posix_spawn(pid, shell, actions, attributes, words, variables);
  libc.personality(oldPersonality);
  libc.posix_spawn_file_actions_destroy(actions);
  if (error !== 0) throw new Error(`posix_spawn failed with error ${error}`);
  return viewOf(pid).getInt32(0, true);
}

/**
 * Traces a shell that {@linkcode spawn} has started and that is ready.
 *
 * @throws {Refused} The shell has then ended.
 */
export function seize(pid: number): void {
  if (libc.ptrace(PTRACE.SEIZE, pid, 0n, BigInt(OPTIONS)) === 0) return;
  const cause = errno();
  libc.kill(pid, SIGNAL.SIGKILL);
  new Tracee(pid).waitFully();
  throw new Refused("ptrace", { cause });
}

/**
 * Returns an array of pointers that ends with NULL, followed by their texts.
 */
function encodeTextList(texts: readonly string[]): Uint8Array {
  const encoded = texts.map(cString);
  let at = POINTER_SIZE * (texts.length + 1);
  const size = encoded.reduce((sum, { length }) => sum + length, at);
  // With a buffer of its own, the engine never moves the array's bytes.
  const list = new Uint8Array(new ArrayBuffer(size));
  const base = libc.addressOf(list);
  encoded.forEach((text, i) => {
    list.set(longs(base + at), POINTER_SIZE * i);
    list.set(text, at);
    at += text.length;
  });
  return list;
}
