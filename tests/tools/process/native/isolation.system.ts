/** A node in virtual time reaches no network, and its run doesn't depend on the machine's limits. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { openMachine } from "../../../../lib/tools/process/open_machine.ts";
import { shareGyre } from "../../../gallery/gyre.ts";
import { BIN, echoInPython } from "../../../support/gyre.ts";
import { temporaryFolder } from "../../../support/permissions.ts";
import { PYTHON, transcriptOf } from "../../../support/process/transcript.ts";

Deno.test("native: sockets fail as without a network, and nothing arrives outside", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { port } = listener.addr;
  const { lines } = await transcriptOf([
    PYTHON,
    "-uc",
    `import errno
from socket import *
here = ("127.0.0.1", ${port})
for call in [
    lambda: socket().connect(here),
    lambda: socket(type=SOCK_DGRAM).sendto(b"x", here),
    lambda: socket(type=SOCK_DGRAM).sendmsg([b"x"], [], 0, here),
    lambda: socket(AF_UNIX).connect("missing"),
    lambda: socket().bind(here),
    lambda: socket().listen(),
    lambda: socket(type=SOCK_DGRAM).bind(("127.0.0.1", 0)),
]:
    try: print(call())
    except OSError as error: print(errno.errorcode[error.errno])`,
  ]);
  assertEquals(
    lines.join(" "),
    "ENETUNREACH ENETUNREACH ENETUNREACH ECONNREFUSED EADDRNOTAVAIL EADDRNOTAVAIL None",
  );
  using ours = await Deno.connect({ hostname: "127.0.0.1", port });
  using first = await listener.accept();
  assertEquals(first.remoteAddr, ours.localAddr);
});

const CONNECT = "socket.socket().connect(('127.0.0.1', 4711))";
const PROBE = "socket.socket(socket.AF_UNIX).connect_ex('missing')";
const RING = "ctypes.CDLL(None).syscall(425, 8, 0)";

/** Code before a node's loop and in it, with the exit code and the first line of its test. */
const NODES: Record<string, [string, string, number, RegExp]> = {
  "a probe for a socket passes": ["", PROBE, 0, /passed/],
  "a crash after a probe is a crash": ["", `${PROBE}; 1 / 0`, 255, /ZeroDiv/],
  "a wrong reply counts although an address was refused": [
    CONNECT.replace("connect", "connect_ex"),
    "body['echo'] = 0",
    1,
    /failed/,
  ],
  "a node that needs an address gets no verdict": [
    CONNECT,
    "pass",
    2,
    /no verdict\. n0 sent nothing after it was refused 127\.0\.0\.1:4711, .* real time/,
  ],
  "a node that needs a Unix socket gets no verdict": [
    PROBE.replace("_ex", ""),
    "pass",
    2,
    /it was refused missing,/,
  ],
  "a node that needs io_uring gets no verdict": [
    `if ${RING} < 0: os._exit(1)`,
    "pass",
    2,
    /no verdict\. n0 .* refused the system call io_uring_setup, .* real time/,
  ],
  "a crash after a node has done without io_uring is a crash": [
    `${RING}; import decimal, unittest; 1 / 0`,
    "pass",
    255,
    /ZeroDiv/,
  ],
  "a node that waits for an address gets no verdict": [
    "",
    "while 'echo' in body and socket.socket(socket.AF_INET6).connect_ex(('::1', 4711)): time.sleep(1)",
    2,
    /it was refused \[::1\]:4711,/,
  ],
};

const gyre = shareGyre();

for (const [name, [before, inLoop, code, line]] of Object.entries(NODES)) {
  Deno.test(`--virtual-time: ${name}`, async () => {
    const node = echoInPython(
      `import ctypes, os, socket, time\n${before}`,
      inLoop,
    );
    const args = ["test", "1", "--seed", "1", ...BIN, PYTHON, "--", "-c", node];
    const ended = await gyre.run(temporaryFolder(), args);
    match(ended.stdout.split("\n")[0]!, line);
    assertEquals(ended.code, code);
  });
}

Deno.test("native: more nodes need no more than a page of pipe buffers each", async () => {
  const pace = { busyMs: 0, interleaves: false };
  const machine = await openMachine({ bin: PYTHON, seed: 1, pace });
  const code = `import fcntl, os
for fd in range(3): print(os.readlink(f"/proc/self/fd/{fd}"), fcntl.fcntl(fd, 1032))`;
  const pipes = new Set<string>();
  const onLine = (line: string) => pipes.add(line);
  const nodes = await Promise.all(
    [1, 2, 3].map(() =>
      machine.start({ file: PYTHON, args: ["-Sc", code], onLine })
    ),
  );
  await Promise.all(nodes.map(({ exited }) => exited));
  machine.close();
  const sizes = [...pipes].map((line) => Number(line.split(" ")[1]) / 1024);
  assertEquals(sizes.sort((a, b) => a - b), [4, 4, 4, 256, 256]);
});
