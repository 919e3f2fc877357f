import { assertEquals } from "@std/assert";
import { dirname } from "node:path";
import { firstError } from "../../lib/runner/first_error.ts";
import { test } from "../support/permissions.ts";

/** The ends of logs and the expected error. */
const CASES: Readonly<Record<string, readonly [log: string, error: string]>> = {
  "Node.js, syntax": [
    `/app/node.js:5\n  send(\n\nSyntaxError: missing )\n    at compile (node:vm:1:2)\n\nNode.js v20.20.2`,
    "SyntaxError: missing ) (/app/node.js:5)",
  ],
  Deno: [
    `error: Uncaught TypeError: no\n    at file:///app/node.ts:15:23`,
    "error: Uncaught TypeError: no (file:///app/node.ts:15:23)",
  ],
  Python: [
    `Traceback (most recent call last):\n  File "a.py", line 4, in <module>\n  File "a.py", line 3, in f\nValueError: no`,
    "ValueError: no (a.py:3)",
  ],
  Go: [
    `panic: no\n\ngoroutine 1 [running]:\nmain.main()\n\t/app/main.go:5 +0x1d\nexit status 2`,
    "panic: no (/app/main.go:5)",
  ],
  Rust: [
    `thread 'main' panicked at src/main.rs:2:5:\nno\nnote: run with RUST_BACKTRACE`,
    "thread 'main' panicked at src/main.rs:2:5: no",
  ],
  "Python, in a thread and a library": [
    `Exception in thread Thread-1 (add):\nTraceback (most recent call last):\n  File "a.py", line 7, in add\n  File "/usr/lib/python3.11/json/encoder.py", line 180, in default\nTypeError: no`,
    "TypeError: no (a.py:7)",
  ],
  "Python, installed in lib64": [
    `Traceback (most recent call last):\n  File "/my code/a.py", line 7, in add\n  File "/usr/lib64/python3.12/json/decoder.py", line 355, in raw_decode\nValueError: no`,
    "ValueError: no (/my code/a.py:7)",
  ],
  ".NET": [
    `Unhandled exception. System.FormatException: no\n   at System.Int32.Parse(String s)\n   at Program.<<Main>$>g__F|0_0[T](T x) in /my code/Program.cs:line 2`,
    "Unhandled exception. System.FormatException: no (/my code/Program.cs:2)",
  ],
  "no known format": ["starting\nout of luck\n", "out of luck"],
};

for (const [name, [log, error]] of Object.entries(CASES)) {
  test(`firstError finds the first error in a log: ${name}`, () =>
    assertEquals(firstError(log.split("\n")), error));
}

test("firstError finds Python's standard library in any folder, and only there", () => {
  const dir = Deno.makeTempDirSync();
  const [own, standard] = ["lib/python3/a.py", "conda/Lib/json/decoder.py"];
  for (
    const path of [own, standard, "conda/Lib/os.py", "conda/Lib/encodings/a"]
  ) {
    Deno.mkdirSync(dirname(`${dir}/${path}`), { recursive: true });
    Deno.writeTextFileSync(`${dir}/${path}`, "");
  }
  const frames = [own, standard].map((path) =>
    `  File "${dir}/${path}", line 6, in f`
  );
  assertEquals(
    firstError([...frames, "ValueError: no"]),
    `ValueError: no (${dir}/${own}:6)`,
  );
  Deno.removeSync(dir, { recursive: true });
});
