/** Starting a program, up to its first instruction. */
import { Buffer } from "node:buffer";
import { assertEquals, assertThrows } from "@std/assert";
import { Unsupported } from "../../../../lib/tools/process/guest.ts";
import { pinToCore } from "../../../../lib/tools/process/native/affinity.ts";
import { prepareProcess } from "../../../../lib/tools/process/native/exec.ts";
import {
  Refused,
  seize,
  spawn,
} from "../../../../lib/tools/process/native/spawn.ts";
import {
  Kernel,
  PID,
  type Script,
  STOP,
  stop,
} from "../../../support/process/fake_kernel.ts";
import {
  A,
  CODE_AT,
  exec,
  FakeNode,
  firstRandomBytes,
  mapProgram,
  STACK_AT,
} from "../../../support/process/fake_node.ts";

const command = {
  argv: ["/bin/node", "é"],
  env: { A: "1", B: "" },
  cwd: "/work",
  fds: [],
};
const SPARE = STACK_AT - 4096;

Deno.test("spawn: a shell waits to become the program, with fixed addresses and default signals", () => {
  using kernel = new Kernel();
  assertEquals(spawn(command), PID);
  assertEquals(kernel.spawned, [
    ["sh", "-c", 'echo; read _ && exec "$@"', "sh", "/bin/node", "é"],
    ["A=1", "B="],
  ]);
  seize(PID);
  assertEquals(kernel.log, [
    "personality 40000",
    "chdir /work",
    "default signals ffffffffffffffff",
    "spawn flags 14",
    "spawn /bin/sh",
    "personality 0",
    "destroy actions",
    "seize 100 10009f",
  ]);
});

Deno.test("spawn: a refusal names its system call, and leaves no shell behind", () => {
  using kernel = new Kernel();
  kernel.libc.ptrace = () => kernel.fail(1);
  kernel.libc.waitpid = () => kernel.log.push("wait");
  assertEquals(assertThrows(() => seize(PID), Refused, "ptrace").cause, 1);
  assertEquals(kernel.log, ["kill 100 9", "wait"]);
  kernel.libc.posix_spawn = () => 12;
  assertThrows(() => spawn(command), Error, "posix_spawn failed with error 12");
  kernel.libc.personality = () => -1;
  assertThrows(() => spawn(command), Refused, "personality");
});

Deno.test("affinity: tests take the allowed cores in turn, and a single test stays where it is", () => {
  using kernel = new Kernel();
  const pin = (index?: number) => {
    pinToCore(index)();
    return kernel.takeLog().join(", ");
  };
  assertEquals(
    [0, 2, 3, undefined].map(pin),
    ["10", "1000000000", "10", "1000"].map((set) =>
      `affinity ${set}, affinity 1000001010`
    ),
  );
  kernel.libc.sched_getaffinity = () => -1;
  assertEquals(pin(0), "");
});

function afterExec() {
  const node = new FakeNode();
  node.task(PID).script = exec(node.task(PID));
  node.main.waitFully();
  return node;
}

Deno.test("exec: the process maps the vDSO, shifts its addresses and installs the filter, and then looks untouched", () => {
  using node = afterExec();
  const filter = Buffer.alloc(24, 7);
  const seen: unknown[] = [];
  node.putHex(CODE_AT, "0102030405060708");
  node.onInjected = (name) => {
    if (name === "openat") {
      seen.push(node.memory.toString("latin1", SPARE, SPARE + 6));
    }
    if (name === "seccomp") {
      seen.push(
        node.longs(SPARE, 2),
        Buffer.from(node.memory.subarray(SPARE + 16, SPARE + 40)),
      );
    }
  };
  prepareProcess(node.main, "/vdso", filter);
  assertEquals(
    node.log.map((call) =>
      call.replace(/\b\d{4,}(?= 0 16418| 0 0 0 0 0)/, "GAP")
    ),
    [
      `openat -100 ${SPARE} 2 0 0 0`,
      "mmap 0 8192 7 1 7 0",
      "close 7 0 0 0 0 0",
      "mmap 0 GAP 0 16418 -1 0",
      "brk 0 0 0 0 0 0",
      "brk GAP 0 0 0 0 0",
      "prctl 38 1 0 0 0 0",
      "prctl 26 2 0 0 0 0",
      `seccomp 1 4 ${SPARE} 0 0 0`,
    ].map((call) => `injected ${call}`),
  );
  assertEquals(seen, ["/vdso\0", [3, SPARE + 16], filter]);
  assertEquals(
    [node.task(PID).get("rip"), node.task(PID).args],
    [CODE_AT, [
      0,
      0,
      0,
      0,
      0,
      0,
    ]],
  );
  assertEquals(
    [node.memory.toString("hex", CODE_AT, CODE_AT + 8), node.longs(SPARE, 5)],
    ["0102030405060708", [0, 0, 0, 0, 0]],
  );
});

Deno.test("exec: the process gets the node's vDSO and random bytes, and no random instructions", () => {
  using node = afterExec();
  mapProgram(node, PID);
  node.putHex(CODE_AT + 20, "0fc7f0 7205");
  // One argument and two variables, whose addresses resemble types of the auxiliary vector.
  const stack = (
    vdso: number,
  ) => [1, 33, 0, 25, 33, 0, 6, 33, 33, vdso, 25, A, 0, 0, 33, 1];
  node.put(STACK_AT, ...stack(1));
  prepareProcess(node.main, "/vdso");
  assertEquals(
    [node.longs(STACK_AT, 16), node.log.length],
    [stack(0x7000_0000), 6],
  );
  assertEquals(
    node.memory.subarray(A, A + 17),
    Buffer.concat([firstRandomBytes(16)], 17),
  );
  assertEquals(node.memory.toString("hex", CODE_AT + 20, CODE_AT + 22), "0f0b");
});

Deno.test("exec: a signal during the injected calls waits for the program", () => {
  using node = afterExec();
  const { waitpid } = node.libc;
  const stops = [stop(10), STOP.call];
  node.libc.waitpid = (tid, status, flags) => {
    if (node.task(PID).resumed !== "continue" || stops.length === 0) {
      return waitpid(tid, status, flags);
    }
    (status as Int32Array)[0] = stops.shift()!;
    return tid;
  };
  prepareProcess(node.main, "/vdso");
  assertEquals([node.main.signal, node.log.length], [10, 6]);
});

Deno.test("exec: a refused call, a kill and a 32-bit program are errors", () => {
  const prepare = (change: (node: FakeNode) => void) => () => {
    using node = afterExec();
    change(node);
    prepareProcess(node.main, "/vdso");
  };
  assertThrows(prepare((node) => node.injected["mmap"] = -1), Refused, "mmap");
  assertThrows(
    prepare((node) => node.onInjected = () => node.task(PID).isKilled = true),
    Error,
    "killed while it started",
  );
  function* withoutLongMode(): Script {
    yield STOP.callEnded;
  }
  assertThrows(
    prepare((node) => node.task(PID).script = withoutLongMode()),
    Unsupported,
    "is a 32-bit program",
  );
});
