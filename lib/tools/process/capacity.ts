/** Measures how many real processes this machine can take. */
import { availableParallelism, cpus } from "node:os";
import process from "node:process";
import { system } from "../system/system.ts";
import { type CpuShare, cpuShare } from "./cpu_share.ts";
import { type MemoryShare, memoryShare } from "./memory_share.ts";

/** A process costs three pipes, and a descriptor that reports its end. */
const FILES_PER_PROCESS = 4;
/** The descriptors that Gyre needs for itself. */
const OWN_FILES = 64;
/** The memory that is reserved for each process. */
const BYTES_PER_PROCESS = 48e6;
/**
 * A machine is full if it has less free memory than this. A small machine needs
 * only half of its memory to be free.
 */
const SPARE_BYTES = 1e9;
/** The length of one sample of the load, in ms. */
const SAMPLE_MS = 50;
/**
 * A timer that is later than this shows that Gyre itself lacks CPU time, in ms.
 */
const MAX_LATE_MS = 15;
/** A machine is free if this share of one core is idle. */
const MIN_IDLE_CORES = 0.4;
/**
 * The number of samples in `staysFree`. A single one is too short to tell a
 * free machine from a gap in its load.
 */
const SAMPLES = 6;
/** This many of those samples must find the machine free. */
const MIN_FREE_SAMPLES = 5;

/**
 * The load of a machine. "free": a core is idle. "busy": no core is idle, but a
 * process that wakes up gets one soon. "full": memory is short, or timers are
 * late.
 */
export type Load = "free" | "busy" | "full";

/** The room that this machine has for further processes. */
export interface Capacity {
  /** The number of processes that open files and memory allow, not rounded. */
  processes: number;
  /** Watches the machine for a moment. */
  load(): Promise<Load>;
}

/** Returns the capacity of this machine, within the limits of any container. */
export function measureCapacity(
  memory: MemoryShare = memoryShare(),
): Capacity {
  const limitByFiles = (system.maxOpenFiles() - OWN_FILES) / FILES_PER_PROCESS;
  const limitByMemory = memory.totalBytes / BYTES_PER_PROCESS;
  const processes = Math.min(limitByFiles, limitByMemory);
  return { processes, load: () => sampleLoad(memory) };
}

/**
 * Watches a machine for a third of a second. Returns whether it had CPU time to
 * spare nearly throughout.
 */
export async function staysFree(
  capacity: Pick<Capacity, "load"> = { load: () => sampleLoad(memoryShare()) },
): Promise<boolean> {
  let free = 0;
  for (let i = 0; i < SAMPLES; i++) {
    if (await capacity.load() === "free") free++;
  }
  return free >= MIN_FREE_SAMPLES;
}

async function sampleLoad(memory: MemoryShare): Promise<Load> {
  const countSpareCores = watchCores(cpuShare());
  const startMs = performance.now();
  await new Promise((resolve) => setTimeout(resolve, SAMPLE_MS));
  const ms = performance.now() - startMs;
  return judgeLoad(ms, countSpareCores(ms), memory);
}

/**
 * Decides from one sample whether the machine has room for more processes.
 *
 * @param ms The time that the sample has actually taken.
 */
export function judgeLoad(
  ms: number,
  spareCores: number,
  memory: MemoryShare,
): Load {
  if (lacksMemory(memory) || ms > SAMPLE_MS + MAX_LATE_MS) return "full";
  return spareCores >= MIN_IDLE_CORES ? "free" : "busy";
}

/** Whether too little memory is free to start further processes. */
export function lacksMemory(memory: MemoryShare): boolean {
  // macOS keeps almost no memory free, so the figure says nothing there.
  if (process.platform === "darwin") return false;
  return memory.freeBytes() < Math.min(SPARE_BYTES, memory.totalBytes / 2);
}

/**
 * Starts to watch the cores that Gyre may use.
 *
 * @param idleTimes Returns the idle time of each core of the host, in ms.
 * @returns A function that takes the time since then in ms, and returns the
 * number of unused cores.
 */
export function watchCores(
  { cores, quota }: CpuShare,
  idleTimes: () => number[] = () => cpus().map(({ times }) => times.idle),
): (ms: number) => number {
  const idleMs = () => {
    const all = idleTimes();
    // Some containers list only their own cores, and number them anew.
    const hasOtherCores = cores !== undefined && cores.length < all.length;
    const own = hasOtherCores
      ? all.filter((_, core) => cores.includes(core))
      : all;
    return own.reduce((sum, ms) => sum + ms, 0);
  };
  const usedBefore = quota?.usedMs() ?? 0;
  const idleBefore = idleMs();
  return (ms) => {
    const idleCores = (idleMs() - idleBefore) / ms;
    if (quota === undefined) return idleCores;
    const usedCores = (quota.usedMs() - usedBefore) / ms;
    return Math.min(idleCores, quota.cores - usedCores);
  };
}

/** Returns the number of cores that Gyre can keep busy. */
export function usableCores(): number {
  // `availableParallelism` respects a container's quota in Deno. Other runtimes
  // don't promise that.
  const quota = "deno" in process.versions ? undefined : cpuShare().quota;
  return Math.min(availableParallelism(), Math.ceil(quota?.cores ?? Infinity));
}
