/**
 * Job objects of Windows. A job holds a process and all its descendants, even those whose
 * parents have ended. Windows kills them when Gyre ends, however that happens.
 */
import { Buffer } from "node:buffer";
import process from "node:process";
import type { ProcessTree } from "./interface.ts";
import { type Kernel32, loadKernel32 } from "./kernel32.ts";

/** Access rights to a process, for `OpenProcess`. */
const TERMINATE = 0x1;
const SET_QUOTA = 0x100;
const QUERY_LIMITED_INFORMATION = 0x1000;

/**
 * The layouts of JOBOBJECT_EXTENDED_LIMIT_INFORMATION and
 * JOBOBJECT_BASIC_PROCESS_ID_LIST on 64-bit Windows: the id of the information
 * class, and sizes and offsets in bytes.
 */
const LIMITS = { id: 9, bytes: 144, flagsAt: 16 };
const PROCESS_IDS = { id: 3, countAt: 4, listAt: 8, entryBytes: 8 };
const KILL_ON_JOB_CLOSE = 0x2000;
/** The exit code of the processes of a job that Gyre kills. */
const KILLED_EXIT_CODE = 1;

/** The number of a job's processes that can be listed. */
const MAX_LISTED = 256;
/** The longest path, in UTF-16 code units. */
const MAX_PATH_LENGTH = 32_768;

let hasTriedOwnJob = false;

/**
 * Puts Gyre itself into a job. Call it before spawning a process. A process
 * gets its own job only after it has started, and on a busy machine it may have
 * children by then. Gyre's job catches those children.
 *
 * The job's handle is never closed, because that would kill Gyre.
 */
export function guardDescendants(): void {
  const api = loadKernel32();
  if (api && !hasTriedOwnJob) createJobHandle(api, process.pid);
  hasTriedOwnJob = true;
}

/**
 * Puts a process into a new job. Call it right after spawning the process,
 * because the job only gets the children that start later.
 *
 * @returns `undefined` if Windows refuses.
 */
export function assignToNewJob(
  api: Kernel32,
  pid: number,
): ProcessTree | undefined {
  const job = createJobHandle(api, pid);
  if (job === undefined) return undefined;
  // Windows reuses handles, so a closed handle may refer to another job.
  let isOpen = true;
  return {
    signal(name) {
      // A job can only be killed. Windows has no other signals for it.
      if (isOpen && name === "SIGKILL") {
        api.TerminateJobObject(job, KILLED_EXIT_CODE);
      }
    },
    programs: () => isOpen ? listPrograms(api, job) : [],
    release() {
      if (isOpen) api.CloseHandle(job);
      isOpen = false;
    },
  };
}

/** Returns the handle of a new job with one process. Closing it kills all processes of the job. */
function createJobHandle(api: Kernel32, pid: number): bigint | undefined {
  const job = api.CreateJobObjectW(null, null);
  if (!job) return undefined;
  if (setKillOnClose(api, job) && addProcess(api, job, pid)) return job;
  api.CloseHandle(job);
  return undefined;
}

/** Makes Windows kill a job's processes when its handle closes. Returns whether that has succeeded. */
function setKillOnClose(api: Kernel32, job: bigint): boolean {
  const limits = Buffer.alloc(LIMITS.bytes);
  limits.writeUInt32LE(KILL_ON_JOB_CLOSE, LIMITS.flagsAt);
  const result = api.SetInformationJobObject(
    job,
    LIMITS.id,
    limits,
    limits.length,
  );
  return result !== 0;
}

/** Adds a process to a job. Returns whether that has succeeded. */
function addProcess(api: Kernel32, job: bigint, pid: number): boolean {
  const assign = (handle: bigint) => api.AssignProcessToJobObject(job, handle);
  return withProcess(api, pid, TERMINATE | SET_QUOTA, assign);
}

/** Lists a job's processes. The path is empty if Windows doesn't reveal it. */
function listPrograms(
  api: Kernel32,
  job: bigint,
): [pid: number, path: string][] {
  const { id, countAt, listAt, entryBytes } = PROCESS_IDS;
  const list = Buffer.alloc(listAt + MAX_LISTED * entryBytes);
  api.QueryInformationJobObject(job, id, list, list.length, null);
  return Array.from({ length: list.readUInt32LE(countAt) }, (_, i) => {
    const pid = list.readUInt32LE(listAt + i * entryBytes);
    return [pid, queryProgramPath(api, pid) ?? ""];
  });
}

function queryProgramPath(api: Kernel32, pid: number): string | undefined {
  const text = Buffer.alloc(2 * MAX_PATH_LENGTH);
  // The call replaces the size of the buffer with the length of the path.
  const length = Buffer.alloc(4);
  length.writeUInt32LE(MAX_PATH_LENGTH);
  const isRead = withProcess(
    api,
    pid,
    QUERY_LIMITED_INFORMATION,
    (handle) => api.QueryFullProcessImageNameW(handle, 0, text, length),
  );
  return isRead
    ? text.toString("utf16le", 0, 2 * length.readUInt32LE())
    : undefined;
}

/** Makes a call with the handle of a process, and returns whether it has succeeded. */
function withProcess(
  api: Kernel32,
  pid: number,
  rights: number,
  call: (handle: bigint) => number,
): boolean {
  const handle = api.OpenProcess(rights, 0, pid);
  if (!handle) return false;
  const result = call(handle);
  api.CloseHandle(handle);
  return result !== 0;
}
