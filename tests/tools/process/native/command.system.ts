/** `gyre test --virtual-time` with native programs. */
import { assert, assertEquals } from "@std/assert";
import { match, notEqual } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { firstOfMonth } from "../../../../lib/tools/process/node_clock.ts";
import { outcome } from "../../../support/outcome.ts";
import { BUGS, programOf } from "../../../fixtures/bugs/bugs.ts";
import { BIN, GYRE, run, TEST } from "../../../support/gyre.ts";
import { PYTHON } from "../../../support/process/transcript.ts";

Deno.test("--virtual-time: a seed gives the same history, byte for byte", async () => {
  const { bin, args } = programOf(BUGS[0]!, "fixed");
  const [first, again, other] = await Promise.all(
    [1, 1, 2].map((seed) => run(`3c --seed ${seed}`, [bin, ...args])),
  );
  match(first!.stdout, /^Challenge 3c.*: passed\b.* 30 s in [\d.]+ s\./);
  assert(first!.history === again!.history);
  notEqual(first!.history, other!.history);
});

Deno.test("--virtual-time: Gyre's own node survives pauses and kills, and has a log", async () => {
  const { code, stdout, log } = await run(
    "-w lin-kv --node-count 3 --concurrency 2n --time-limit 20 --nemesis kill,pause --seed 1",
    [...GYRE, "lin-kv"],
  );
  assertEquals(code, 0, stdout);
  match(log, /initialized as n0/);
});

Deno.test("--virtual-time: a node doesn't take a new file for an old one, and Repeat needs no date", async () => {
  const file = Deno.makeTempFileSync();
  Deno.utimeSync(file, new Date(), new Date(Date.now() - 3_600_000));
  const node = `find ${file} -mtime +0 -delete; date -u +%F >&2; exec "$@"`;
  const { stdout, log } = await run(
    "1 --time-limit 1",
    ["/bin/sh", "-c", node, "sh", ...GYRE, "echo"],
  );
  Deno.removeSync(file); // throws if the node has deleted it
  assertEquals(log.slice(0, 10), firstOfMonth());
  match(stdout, /Repeat: add --seed \d+,/);
});

Deno.test("--virtual-time: no process survives kill -9 of Gyre", async () => {
  const cwd = Deno.makeTempDirSync();
  const fifo = `${cwd}/fifo`;
  execFileSync("mkfifo", [fifo]);
  // The pipe ends only when the node and its child are gone.
  const node =
    `trap '' TERM HUP; exec 3>${fifo}; setsid sh -c 'echo >&3; while :; do :; done' & wait`;
  const [file, ...args] = [...TEST, "1", ...BIN, "/bin/sh", "--", "-c", node];
  const gyre = new Deno.Command(file!, { args, cwd, stdout: "null" }).spawn();
  using pipe = await Deno.open(fifo);
  assertEquals(await pipe.read(new Uint8Array(1)), 1);
  gyre.kill("SIGKILL");
  await gyre.status;
  assertEquals(await pipe.read(new Uint8Array(1)), null);
  Deno.removeSync(cwd, { recursive: true });
});

Deno.test("--virtual-time: where ptrace is forbidden, one line says what works", async () => {
  // A filter like that of a container: ptrace (101) fails with EPERM.
  const container = `import ctypes, os, struct, sys
code = ctypes.create_string_buffer(struct.pack("HBBI" * 4, 32,0,0,0, 21,0,1,101, 6,0,0,0x50001, 6,0,0,0x7fff0000))
libc = ctypes.CDLL(None); libc.prctl(38, 1, 0, 0, 0)
libc.prctl(22, 2, struct.pack("HP", 4, ctypes.addressof(code)))
os.execv(sys.argv[1], sys.argv[1:])`;
  const { code, stderr } = await outcome(
    [PYTHON, "-c", container, ...TEST, "1", ...BIN, "/bin/cat"],
  );
  assertEquals(code, 255);
  match(
    stderr,
    /^gyre test: this system refuses ptrace.*WebAssembly.*\n$/,
  );
});
