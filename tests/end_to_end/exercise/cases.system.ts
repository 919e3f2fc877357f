/** Learners' programs that lose replies at the end of their input, or keep late ones. It needs Go and Python. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import { join } from "node:path";
import { byForm, seed } from "../../support/form.ts";
import { outcome } from "../../support/outcome.ts";
import { temporaryFolder } from "../../support/permissions.ts";
import { GYRE } from "../../support/gyre.ts";
import { PYTHON } from "../../support/process/transcript.ts";
import { PAGE } from "./page.ts";

const read = (name: string) =>
  Deno.readTextFileSync(new URL(`cases/${name}`, import.meta.url));
const GO = read("ends_early.go");
const STRAYS = `#!${PYTHON}\n${read("keeps_strays.py")}`;
const REPLIES = `#!${PYTHON}\n${read("keeps_replies.py")}`;
const CORRECT = STRAYS.replace(/strays\[.*/, "pass");
const CAUSE = /^Invalid: [^]*Cause: the program exits at the end of its input/;

/** Runs Gyre in a folder with one program, and checks its exit code. */
async function gyre(line: string, source: string, expected: number) {
  const cwd = temporaryFolder();
  const name = source === GO ? "main.go" : "main.py";
  Deno.writeTextFileSync(join(cwd, name), source, { mode: 0o755 });
  Deno.writeTextFileSync(join(cwd, "task.txt"), PAGE);
  const { code, stdout, stderr } = await outcome(
    [...GYRE, ...line.split(" ")],
    { cwd, env: { PYTHONUNBUFFERED: "" } },
  );
  equal(code, expected, stdout + stderr);
  return stdout;
}

Deno.test("a Go program that ends before its replies fails in real and in virtual time", async () => {
  for (let i = 0; i < byForm(1, 20); i++) {
    for (const flags of ["--samples task.txt", "-w callbacks --virtual-time"]) {
      const text = await gyre(
        `test ${flags} --bin main.go --seed ${seed + i}`,
        GO,
        1,
      );
      match(text, CAUSE);
      doesNotMatch(text, /No lines|short run/);
    }
  }
});

Deno.test("a thread for each message fails in virtual time only if Python doesn't wait for it", async () => {
  const threaded = (isDaemon: string) =>
    CORRECT.replace(
      "for line in sys.stdin:",
      "def handle(line):\n    global me",
    ) + `
import threading
def work(line, previous):
    if previous:
        previous.join()
    handle(line)
thread = None
for line in sys.stdin:
    thread = threading.Thread(target=work, args=[line, thread], daemon=${isDaemon})
    thread.start()
`;
  for (let i = 0; i < byForm(2, 20); i++) {
    const line = `test --samples task.txt --virtual-time --seed ${seed + i}`;
    match(await gyre(line, threaded("True"), 1), CAUSE);
    await gyre(line, threaded("False"), 0);
  }
});

Deno.test("samples get no verdict in virtual time if the program needs the network", async () => {
  using server = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const connecting = CORRECT.replace(
    "LIMIT =",
    `import socket\nsocket.create_connection(("127.0.0.1", ${server.addr.port}))\n$&`,
  );
  equal(
    await gyre("test --samples task.txt --virtual-time", connecting, 255),
    "",
  );
  match(
    await gyre("test -w callbacks --virtual-time", connecting, 2),
    /^No verdict: .*needs 127/,
  );
});

Deno.test("a plain gyre test runs the exercise", async () =>
  match(await gyre("test --virtual-time", CORRECT, 0), /^Valid: both sample/));

Deno.test("late replies leak in the exercise and in a challenge", async () => {
  const flags = `--table-limit 100 --seed ${seed}`;
  match(
    await gyre(`leaks -w callbacks ${flags}`, STRAYS, 1),
    /^Leak: .*\n {2}main.py:9 +strays .*\nLate replies cause it/,
  );
  match(
    await gyre(`leaks 3c --node-count 2 ${flags}`, REPLIES, 1),
    /^Leak: .*\n {2}main.py:11 +replies .*\nLate replies cause it/,
  );
});

Deno.test("a table of the last 16,384 late replies is no leak", async () => {
  const bounded = REPLIES.replace(
    /( +)changed.notify_all/,
    "$1if len(replies) > 16384: del replies[next(iter(replies))]\n$&",
  );
  match(
    await gyre(`leaks 3c --seed ${seed}`, bounded, 0),
    /\nReplies that came late/,
  );
});
