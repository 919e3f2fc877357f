/** System calls in virtual time, as Python and the shell make them. */
import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  PYTHON,
  type Script,
  transcriptOf,
} from "../../../support/process/transcript.ts";
import {
  firstProcessId,
  idPoolOf,
} from "../../../../lib/tools/process/process_ids.ts";

/** The id of the first process of seed 1. */
const ID = firstProcessId(idPoolOf(1), 0);

const IMPORTS =
  "import ctypes, os, select, signal, struct, sys, threading, time\nlibc = ctypes.CDLL(None)\n";
const python = (code: string) => [PYTHON, "-S", "-u", "-c", IMPORTS + code];
const shell = (code: string) => ["/bin/sh", "-c", code];

/** Runs a command twice, expects equal runs, and returns its lines with their whole seconds. */
async function timedLines(
  command: string[],
  script?: Script,
): Promise<string[]> {
  const first = await transcriptOf(command, script);
  assertEquals(await transcriptOf(command, script), first);
  assertEquals([first.unsupported, first.log], [undefined, []]);
  assertEquals(first.exit, { code: 0, signal: null });
  return first.lines.map((line, i) =>
    `${Math.floor(first.timesUs[i]! / 1e6)} s: ${line}`
  );
}

const PRINT_ON = (name: string) =>
  `signal.signal(signal.${name}, lambda *_: print("signal"))\n`;

/** Commands, and the lines that they must print. */
const CASES: Record<string, [string[], string[]]> = {
  "sleeps and timeouts take virtual time": [
    python(`
time.sleep(10); print("sleep")
threading.Event().wait(10); print("futex")
print(select.select([0], [], [], 10))
p = select.poll(); p.register(0); print(p.poll(10000))
e = select.epoll(); e.register(0); print(e.poll(10))
print(signal.sigtimedwait([signal.SIGUSR1], 10))
print(time.strftime("%F %T", time.gmtime()))`),
    [
      "10 s: sleep",
      "20 s: futex",
      "30 s: ([], [], [])",
      "40 s: []",
      "50 s: []",
      "60 s: None",
      "60 s: 2024-01-01 00:01:00",
    ],
  ],
  "a loop that polls the clock lets time pass": [
    python(`
end = time.time() + 0.05
while time.time() < end: pass
print("over")`),
    ["0 s: over"],
  ],
  "a thread can ask for its scheduling policy by its id": [
    python(`
tid, param, attr = threading.get_native_id(), os.sched_param(0), ctypes.create_string_buffer(48)
os.sched_setscheduler(tid, os.SCHED_OTHER, param); os.sched_setparam(tid, param)
print(os.sched_getscheduler(tid), *os.sched_getparam(tid), os.sched_rr_get_interval(tid))
print(libc.syscall(315, tid, attr, 48, 0), attr.raw[0], libc.syscall(314, tid, attr, 0))`),
    ["0 s: 0 0 0.01", "0 s: 0 48 0"],
  ],
  "a signal from one thread wakes another": [
    python(`
done = threading.Event()
signal.signal(signal.SIGUSR1, lambda *_: done.set())
threading.Timer(5, os.kill, [os.getpid(), signal.SIGUSR1]).start()
print(done.wait())`),
    ["5 s: True"],
  ],
  "alarm interrupts pause, a sleep and a read": [
    python(`${PRINT_ON("SIGALRM")}
signal.alarm(9); print(signal.alarm(3)); signal.pause()
signal.alarm(2); time.sleep(5); print("slept")
signal.alarm(1); print(libc.read(0, ctypes.create_string_buffer(1), 1))`),
    ["0 s: 9", "3 s: signal", "5 s: signal", "8 s: slept"]
      .concat("9 s: signal", "9 s: -1"),
  ],
  "setitimer repeats": [
    python(`${PRINT_ON("SIGALRM")}
signal.setitimer(signal.ITIMER_REAL, 1, 2); time.sleep(6)`),
    ["1 s: signal", "3 s: signal", "5 s: signal"],
  ],
  "a blocked signal waits for sigwait": [
    python(`
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
signal.alarm(1); time.sleep(2); print(int(signal.sigwait([signal.SIGALRM])))
signal.alarm(2); print(int(signal.sigwait([signal.SIGALRM])))`),
    ["2 s: 14", "4 s: 14"],
  ],
  "a POSIX timer sends its signal": [
    python(`${PRINT_ON("SIGALRM")}
timer = ctypes.c_void_p(); libc.timer_create(1, None, ctypes.byref(timer))
libc.timer_settime(timer, 0, struct.pack("4q", 0, 0, 7, 0), None); signal.pause()`),
    ["7 s: signal"],
  ],
  "timerfd counts its expiries": [
    python(`
fd = libc.timerfd_create(1, 0)
libc.timerfd_settime(os.dup(fd), 0, struct.pack("4q", 1, 0, 2, 0), None)
print(struct.unpack("q", os.read(fd, 8))[0]); time.sleep(3.5)
print(struct.unpack("q", os.read(fd, 8))[0])`),
    ["2 s: 1", "5 s: 3"],
  ],
  "process ids are virtual, also those of children": [
    python(`
pid = os.fork()
if pid == 0: print(os.getpid(), os.getppid()); time.sleep(100)
time.sleep(1); os.kill(pid, signal.SIGTERM); print(os.waitpid(pid, 0))
try: os.kill(1, 0)
except ProcessLookupError: print("alone")`),
    [`0 s: ${ID + 1} ${ID}`, `1 s: (${ID + 1}, 15)`, "1 s: alone"],
  ],
  "a new file has the virtual time": [
    python(`
time.sleep(4); open("new", "w").close()
print(int(os.stat("new").st_mtime), int(os.stat("new").st_ctime))`),
    ["4 s: 1704067204 1704067204"],
  ],
  "no two readings of a clock are in the same µs, but many are in the same ms":
    [
      python(`
time.sleep(1)
for clock in time.time_ns, time.monotonic_ns:
    all = [clock() for _ in range(100)]
    print(len({ns // 1000 for ns in all}), len({ns // 10**6 for ns in all}) < 3)`),
      ["1 s: 100 True", "1 s: 100 True"],
    ],
  "until an interpreter first waits, each reading of a clock takes only 1 ns": [
    python(`
all = [time.monotonic_ns() for _ in range(100)]
print(len(set(all)), all[-1] - all[0])`),
    ["0 s: 100 99"],
  ],
  "a system call takes a few µs": [
    python(`
time.sleep(1); start = time.monotonic_ns()
for _ in range(100): os.getpid()
print((time.monotonic_ns() - start) // 100_000)`),
    ["1 s: 3"],
  ],
  "scripts may have pipelines, background jobs and subshells": [
    shell(`
(sleep 2; echo late) &
sleep 1 | cat; date -u +%T; wait
head -c 300000 /dev/zero | (sleep 1; wc -c)
timeout 2 sleep 100; echo $?
seq 100000 | (sleep 1; tail -1)`),
    ["1 s: 00:00:01", "2 s: late", "3 s: 300000", "5 s: 124", "6 s: 100000"],
  ],
};

for (const [name, [command, expected]] of Object.entries(CASES)) {
  Deno.test(`native: ${name}`, async () => {
    assertEquals(await timedLines(command), expected);
  });
}

Deno.test("native: system calls have the results that the kernel gives", async () => {
  const [file, ...args] = python(`
import errno
def show(call):
    try: print(call())
    except OSError as error: print(errno.errorcode[error.errno])
def raw(*args): return libc.syscall(*args), errno.errorcode.get(ctypes.get_errno())
libc = ctypes.CDLL(None, use_errno=True)
r, w = os.pipe(); os.set_blocking(r, False)
show(lambda: os.read(r, 1)); show(lambda: select.select([r], [w], [], 0.01))
show(lambda: os.writev(w, [b"ab", b"c"])); show(lambda: os.readv(r, [bytearray(2)]))
os.close(w); p = select.poll(); p.register(r); p.register(99); show(lambda: p.poll(10))
# select ignores descriptors beyond the process's table, whose size varies. The closed w is within it.
show(lambda: select.select([w], [], [], 1)); show(lambda: os.read(99, 1))
word = ctypes.byref(ctypes.c_int(1)); ms = struct.pack("2q", 0, 10**6)
print(raw(202, word, 0, 2, ms), raw(202, word, 0, 1, ms), raw(202, word, 1, 1)[0])
show(os.wait); show(lambda: os.kill(os.getpid(), 99)); show(lambda: os.stat("/missing"))
child = os.fork() or os._exit(7); show(lambda: os.waitpid(child, 0)[1])
show(lambda: os.kill(child, 0)); show(lambda: len(os.getrandom(300)))
show(lambda: signal.sigtimedwait([signal.SIGUSR1], 0.01))`);
  const real = execFileSync(file!, args, { encoding: "utf8" });
  const { lines } = await transcriptOf([file!, ...args]);
  assertEquals(lines, real.trimEnd().split("\n"));
});

Deno.test("native: the seed decides random bytes", async () => {
  const command = python(`
print(os.urandom(8).hex()); print(open("/dev/urandom", "rb").read(8).hex())
libc.getauxval.restype = ctypes.c_void_p; print(ctypes.string_at(libc.getauxval(25), 16).hex())`);
  const one = await timedLines(command);
  const other = await timedLines(command, { seed: 2 });
  assertEquals(new Set([...one, ...other]).size, 6);
});

Deno.test("native: large lines pass in both directions", async () => {
  const line = "0123456789".repeat(300_000);
  const { lines, log } = await transcriptOf(
    python(`print(input()); print("x" * 3000000, "\\nend", file=sys.stderr)`),
    { play: (process) => process.send(line) },
  );
  assert(lines[0] === line);
  assertEquals(log.at(-1), "end");
});

Deno.test("native: many short lines may fill stdout", async () => {
  const lines = await timedLines(shell("seq 100000"));
  assertEquals([lines.length, lines.at(-1)], [100_000, "0 s: 100000"]);
});

Deno.test("native: a pause, a wrong clock and the end of input reach the program", async () => {
  const command = python(`
time.sleep(1); print("awake"); time.sleep(10); print(int(time.time()) % 100)
print(len(sys.stdin.read()))`);
  const lines = await timedLines(command, {
    async play(process, time) {
      await time.sleep(500);
      process.signal("SIGSTOP");
      await time.sleep(3000);
      process.setClock!({ rate: 2, offsetMs: 20_000 });
      process.signal("SIGCONT");
      await time.sleep(6000);
      process.endInput();
    },
  });
  assertEquals(lines, ["3 s: awake", "8 s: 33", "9 s: 0"]);
});

Deno.test("native: with interleaving, seeds order threads differently", async () => {
  const command = python(`
def work(name):
    for _ in range(3): os.write(1, name + b"\\n")
for name in [b"a", b"b"]: threading.Thread(target=work, args=[name]).start()`);
  const orders = new Set<string>();
  for (const seed of [1, 2, 3, 4]) {
    const pace = { busyMs: 1, interleaves: true };
    orders.add((await timedLines(command, { seed, pace })).join());
  }
  assert(orders.size > 1);
});

Deno.test("native: a crash of any thread ends the program", async () => {
  const exitOf = async (code: string) => {
    const thread = `threading.Timer(1, lambda: ${code}).start(); time.sleep(9)`;
    return (await transcriptOf(python(thread))).exit;
  };
  assertEquals(await exitOf("os._exit(3)"), { code: 3, signal: null });
  assertEquals((await exitOf("os.abort()")).signal, "SIGABRT");
  assertEquals((await exitOf("ctypes.string_at(0)")).signal, "SIGSEGV");
});

const LOCK_TWICE =
  `import fcntl; files = [open("f", "w") for _ in "ab"]\nfor f in files: fcntl.flock(f, fcntl.LOCK_EX)`;
/** Returns code that blocks in a process whose command line is `cargo -q SUBCOMMAND`. */
const asCargo = (subcommand: string) => `
with open("${subcommand}", "w") as f: f.write(${JSON.stringify(LOCK_TWICE)})
os.execve(sys.executable, ["bin/cargo", "-q", "${subcommand}"], {**os.environ, "PYTHONHOME": sys.base_prefix})`;

const UNSUPPORTED: [string, RegExp][] = [
  ["while True: pass", /^computes for 5 s [^.]*\. Look for a loop that never/],
  [asCargo("run"), / 73\. The waiting process is cargo run: build the program/],
  [
    asCargo("other"),
    /^waits for something outside.* 73\. Test it in real time/,
  ],
];

Deno.test("native: what can't be simulated is named", async () => {
  for (const [code, action] of UNSUPPORTED) {
    match((await transcriptOf(python(code))).unsupported!, action);
  }
});
