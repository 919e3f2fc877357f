/** A process that another thread is starting doesn't change a run. */
import { assert, assertEquals } from "@std/assert";
import { loadGlibc } from "../../../../lib/tools/process/native/glibc.ts";
import { cString, libc } from "../../../../lib/tools/process/native/libc.ts";
import { Tracee } from "../../../../lib/tools/process/native/tracee.ts";
import { PYTHON, transcriptOf } from "../../../support/process/transcript.ts";

loadGlibc();

const FORK_US = 200_000n;
const { clone } = Deno.dlopen("libc.so.6", {
  clone: { parameters: ["i64", "i64", "i32", "i64"], result: "i32" },
}).symbols;

/** Forks a child that keeps all our descriptors for a while, like one that is slow to reach `execve`. */
function forkSlowly(): Tracee {
  const stack = new Uint8Array(1 << 16);
  const top = BigInt(libc.addressOf(stack) + stack.length);
  const pid = clone(libc.dlsym(0n, cString("usleep")), top, 0, FORK_US);
  assert(pid > 0);
  return new Tracee(pid);
}

/** Returns a program whose writer waits for room until its reader begins, after 2 s. */
function transfer(ends: string, write: string): string {
  return `import os, select, socket, time
r, w = ${ends}
if os.fork() == 0:
    ${write}
    os._exit(0)
os.close(w)
time.sleep(2)
while os.read(r, 1 << 20): pass`;
}

const LARGE_WRITE = "os.write(w, bytes(1 << 20))";
const READERS = {
  "stdin": "import sys; sys.stdin.read()",
  "a pipe after a large write": transfer("os.pipe()", LARGE_WRITE),
  "a pipe after small writes": transfer(
    "os.pipe()",
    "for _ in range(20): os.write(w, bytes(4096))",
  ),
  "a pipe after select": transfer("os.pipe()", "select.select([], [], [w], 2)"),
  "a socket": transfer(
    "[end.detach() for end in socket.socketpair()]",
    LARGE_WRITE,
  ),
};

for (const [name, code] of Object.entries(READERS)) {
  Deno.test(`native: a fork doesn't delay the end of ${name}`, async () => {
    const run = (meanwhile: () => void) =>
      transcriptOf([PYTHON, "-Sc", `${code}\nprint("end")`], {
        async play(process, time) {
          await time.sleep(1000);
          meanwhile();
          if (name === "stdin") process.endInput();
        },
      });
    const alone = await run(() => {});
    let child: Tracee | undefined;
    const disturbed = await run(() => child = forkSlowly());
    child!.waitFully();
    assertEquals(alone.lines, ["end"]);
    assertEquals(disturbed, alone);
  });
}
