/** Reads CPU clocks, with a resolution of 1 µs or better. Linux only. */

const CLOCK_THREAD_CPUTIME_ID = 3;
const RUSAGE_CHILDREN = -1;
/** The size of `struct rusage`, in 64-bit words. */
const RUSAGE_WORDS = 18;
const PR_SET_CHILD_SUBREAPER = 36;
const ANY_CHILD = -1;
const WNOHANG = 1;

const libc = Deno.dlopen("libc.so.6", {
  clock_getcpuclockid: { parameters: ["i32", "buffer"], result: "i32" },
  clock_gettime: { parameters: ["i32", "buffer"], result: "i32" },
  getrusage: { parameters: ["i32", "buffer"], result: "i32" },
  prctl: { parameters: ["i32", "u64"], result: "i32" },
  waitpid: { parameters: ["i32", "pointer", "i32"], result: "i32" },
});
const clock = new Int32Array(1);
const time = new BigInt64Array(2);

function read(clockId: number): number {
  if (libc.symbols.clock_gettime(clockId, time) !== 0) {
    throw new Error(`Cannot read clock ${clockId}`);
  }
  return Number(time[0]) * 1e3 + Number(time[1]) / 1e6;
}

/**
 * Returns the user and system CPU time of a running process in ms, including its
 * ended threads. `/proc` has a resolution of only 10 ms, and `getrusage` reports a
 * child only after its end.
 */
export function processCpuMs(pid: number = Deno.pid): number {
  if (libc.symbols.clock_getcpuclockid(pid, clock) !== 0) {
    throw new Error(`Cannot read the CPU clock of process ${pid}`);
  }
  return read(clock[0]!);
}

/** Returns the CPU time of this thread in ms. */
export function threadCpuMs(): number {
  return read(CLOCK_THREAD_CPUTIME_ID);
}

/** Returns the user and system CPU time of all reaped children and their descendants, in ms. */
export function childrenCpuMs(): number {
  const usage = new BigInt64Array(RUSAGE_WORDS);
  libc.symbols.getrusage(RUSAGE_CHILDREN, usage);
  const [userS = 0n, userUs = 0n, systemS = 0n, systemUs = 0n] = usage;
  return Number(userS + systemS) * 1e3 + Number(userUs + systemUs) / 1e3;
}

/**
 * Runs a task, and measures the CPU time of the processes that it starts and ends,
 * including those that outlive their parent. No other child may run meanwhile.
 */
export async function withChildrenCpu<T>(
  task: () => Promise<T>,
): Promise<{ result: T; cpuMs: number }> {
  libc.symbols.prctl(PR_SET_CHILD_SUBREAPER, 1n);
  const before = childrenCpuMs();
  const result = await task();
  while (libc.symbols.waitpid(ANY_CHILD, null, WNOHANG) > 0);
  return { result, cpuMs: childrenCpuMs() - before };
}
