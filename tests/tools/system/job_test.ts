/** Job objects, with a fake in place of Windows. */
import { assertEquals } from "@std/assert";
import type { Buffer } from "node:buffer";
import { assignToNewJob } from "../../../lib/tools/system/job.ts";
import type { Kernel32 } from "../../../lib/tools/system/kernel32.ts";

const JOB = 1n;

/** The handle of a process is its id. The job has the processes 7 and 8, and the latter can't be opened. */
function fakeWindows(changes: Partial<Kernel32> = {}) {
  const calls: string[] = [];
  const record = (text: string) => calls.push(text);
  const api: Kernel32 = {
    CreateJobObjectW: () => JOB,
    SetInformationJobObject: (_job, kind, limits, size) =>
      record(
        `limit ${kind} ${size} ${
          (limits as Buffer).readUInt32LE(16).toString(16)
        }`,
      ),
    OpenProcess(rights, inherits, pid) {
      record(`open ${pid} ${rights.toString(16)} ${inherits}`);
      return pid === 8 ? 0n : BigInt(pid);
    },
    AssignProcessToJobObject: (job, handle) =>
      record(`assign ${handle} to ${job}`),
    QueryInformationJobObject(_job, kind, list, size) {
      (list as Buffer).set([2, 0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 8], 4);
      return record(`list ${kind} ${size}`);
    },
    QueryFullProcessImageNameW(_handle, _flags, text, length) {
      assertEquals(2 * (length as Buffer).readUInt32LE(), text!.byteLength);
      (text as Buffer).write("é.exe", "utf16le");
      return (length as Buffer).writeUInt32LE(5);
    },
    TerminateJobObject: (job, code) => record(`terminate ${job} ${code}`),
    CloseHandle: (handle) => record(`close ${handle}`),
    ...changes,
  };
  return { api, calls };
}

Deno.test("a job kills its processes when it is closed, obeys only SIGKILL, and is unused after its release", () => {
  const { api, calls } = fakeWindows();
  const job = assignToNewJob(api, 7)!;
  assertEquals(calls.splice(0), [
    "limit 9 144 2000",
    "open 7 101 0",
    "assign 7 to 1",
    "close 7",
  ]);
  for (let i = 0; i < 2; i++) {
    job.signal("SIGTERM");
    job.signal("SIGKILL");
    job.release();
  }
  assertEquals([job.programs(), calls], [[], ["terminate 1 1", "close 1"]]);
});

Deno.test("a job lists its processes, also those whose path it can't read", () => {
  const { api, calls } = fakeWindows();
  assertEquals(assignToNewJob(api, 7)!.programs(), [[7, "é.exe"], [8, ""]]);
  assertEquals(calls.slice(4), [
    "list 3 2056",
    "open 7 1000 0",
    "close 7",
    "open 8 1000 0",
  ]);
});

Deno.test("a job that Windows refuses at any step is closed", () => {
  for (
    const refusal of [
      { SetInformationJobObject: () => 0 },
      { OpenProcess: () => 0n },
      { AssignProcessToJobObject: () => 0 },
    ]
  ) {
    const { api, calls } = fakeWindows(refusal);
    assertEquals(
      [assignToNewJob(api, 7), calls.at(-1)],
      [undefined, "close 1"],
    );
  }
  const { api, calls } = fakeWindows({ CreateJobObjectW: () => 0n });
  assertEquals([assignToNewJob(api, 7), calls], [undefined, []]);
});
