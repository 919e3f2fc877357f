import { assertEquals } from "@std/assert";
import { dirname } from "node:path";
import { LogErrors } from "../../../lib/tools/runner/log_errors.ts";
import { test } from "../../support/permissions.ts";

function errorsIn(log: string) {
  const errors = new LogErrors();
  for (const line of log.split("\n")) if (line !== "") errors.add(line);
  return errors;
}

const many = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i)).join("\n");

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
  "Rust, with a long stack": [
    `thread 'main' (412) panicked at a.rs:9:5:\nError: expired\nstack backtrace:\n${
      many(
        3000,
        (i) =>
          `${
            String(i).padStart(4)
          }: 0x0 - <unknown>\n             at /rustc/a.rs:1:2`,
      )
    }\nnote: Some details are omitted`,
    "thread 'main' panicked at a.rs:9:5: Error: expired",
  ],
  "Rust, main returns an error": [
    `Error: no such key\n\nStack backtrace:\n${many(200, (i) => `  ${i}: f`)}`,
    "Error: no such key",
  ],
  "Go, with many goroutines": [
    `fatal error: concurrent map writes\n\n${
      many(
        900,
        (i) =>
          `goroutine ${i} [running]:\nmain.logError({0x1, 0x2})\n\t/app/main.go:${
            7 + i
          } +0x1d\ncreated by main.main in goroutine 1\n\t/app/main.go:3 +0x2`,
      )
    }`,
    "fatal error: concurrent map writes (/app/main.go:7)",
  ],
  "Java, with a long stack and a cause": [
    `Exception in thread "main" java.lang.IllegalStateException: no\n${
      many(1024, (i) => `\tat A.f(A.java:${i + 2})`)
    }\nCaused by: java.io.IOException: why\n\tat A.g(A.java:9999)`,
    `Exception in thread "main" java.lang.IllegalStateException: no. Caused by: java.io.IOException: why (A.java:9999)`,
  ],
  "Python, with a long stack": [
    `Traceback (most recent call last):\n${
      many(1000, (i) => `  File "a.py", line ${i + 1}, in f\n    f()`)
    }\nqueue.Empty`,
    "queue.Empty (a.py:1000)",
  ],
  "Python, after a handled error": [
    `Traceback (most recent call last):\n  File "a.py", line 2, in f\nTimeoutError: handled\nretrying\nTraceback (most recent call last):\n  File "a.py", line 9, in g\nKeyError: 1`,
    "KeyError: 1 (a.py:9)",
  ],
  "Python, in a group": [
    `  + Exception Group Traceback (most recent call last):\n  |   File "a.py", line 9, in main\n  | ExceptionGroup: unhandled errors\n  +-+------- 1 -------\n    | Traceback (most recent call last):\n    |   File "a.py", line 3, in f\n    | ValueError: no\n    +-------`,
    "ValueError: no (a.py:3)",
  ],
  "Deno, a missing module": [
    `error: Module not found "file:///app/b.ts".\n    at file:///app/a.ts:1:8`,
    `error: Module not found "file:///app/b.ts". (file:///app/a.ts:1:8)`,
  ],
  "Deno, a missing package": [
    `error: Could not find "x" in a node_modules folder\n  hint: run deno install`,
    `error: Could not find "x" in a node_modules folder`,
  ],
  "Deno, with the line of the source": [
    `error: Uncaught (in promise) Error: no\nthrow new Error("no");\n      ^\n    at file:///app/a.ts:2:7`,
    "error: Uncaught (in promise) Error: no (file:///app/a.ts:2:7)",
  ],
  "Node.js, a thrown string": [
    "/app/a.js:6\nthrow 'no ids'\n^\nno ids\n(Use `node --trace-uncaught ...` to show where)\nNode.js v20.20.2",
    "no ids (/app/a.js:6)",
  ],
  Ruby: [
    `a.rb:3:in 'f': no (RuntimeError)\n${
      many(300, () => "\tfrom a.rb:5:in 'g'")
    }`,
    "a.rb:3:in 'f': no (RuntimeError)",
  ],
  "a line that only mentions an error": [
    "12:00:01 got RPCError(Timeout), retrying\n12:00:02 No handler for x",
    "12:00:02 No handler for x",
  ],
  "no known format": ["starting\nout of luck\n", "out of luck"],
};

for (const [name, [log, error]] of Object.entries(CASES)) {
  test(`the error of a crash is found in a log: ${name}`, () =>
    assertEquals(errorsIn(log).crashReason()?.text, error));
}

test("a crash has the user's calls, but only those of the failed thread", () => {
  const stackOf = (log: string) =>
    errorsIn(log).crashReason()!.stack!.map(({ file, line }) =>
      `${file}:${line}`
    );
  const stacks = {
    Python: ["a.py:3", "a.py:4"],
    "Python, in a thread and a library": ["a.py:7"],
    Deno: ["/app/node.ts:15"],
    Rust: ["src/main.rs:2"],
    "Go, with many goroutines": ["/app/main.go:7"],
    "Java, with a long stack and a cause": ["A.java:9999"],
  };
  for (const [name, stack] of Object.entries(stacks)) {
    assertEquals(stackOf(CASES[name]![0]), stack, name);
  }
  const inCrate = "/u/.cargo/registry/src/index/serde-1.0.1/src/de.rs";
  assertEquals(stackOf(`thread 'main' panicked at ${inCrate}:2:5:\nno`), []);
});

test("Python's standard library is found in any folder, and only there", () => {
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
    errorsIn([...frames, "ValueError: no"].join("\n")).crashReason()?.text,
    `ValueError: no (${dir}/${own}:6)`,
  );
  Deno.removeSync(dir, { recursive: true });
});

const TRACEBACK =
  `Traceback (most recent call last):\n  File "a.py", line 7, in reap\nKeyError: 1`;

/** The logs of processes that live on, and the uncaught error of a thread. */
const THREADS: Readonly<Record<string, readonly [string, string | undefined]>> =
  {
    Python: [
      `Exception in thread Thread-1:\nother\n${TRACEBACK}`,
      "KeyError: 1 (a.py:7)",
    ],
    "Python, with a replaced error": [
      `Exception in thread T:\n${TRACEBACK}\nDuring handling of the above exception, another exception occurred:\n${
        TRACEBACK.replace("KeyError", "NameError")
      }`,
      "NameError: 1 (a.py:7)",
    ],
    asyncio: [
      `ERROR:asyncio:Task exception was never retrieved\nfuture: <Task finished exception=KeyError(1)>\n${TRACEBACK}`,
      "KeyError: 1 (a.py:7)",
    ],
    Tokio: [
      "thread 'tokio-runtime-worker' panicked at a.rs:2:5:\nno",
      "thread 'tokio-runtime-worker' panicked at a.rs:2:5: no",
    ],
    Java: [
      `Exception in thread "t" java.lang.Error: no\n\tat A.f(A.java:2)`,
      `Exception in thread "t" java.lang.Error: no (A.java:2)`,
    ],
    Ruby: [
      "#<Thread:0x1 a.rb:1 run> terminated with exception (report_on_exception is true):\na.rb:3:in 'f': no (RuntimeError)",
      "a.rb:3:in 'f': no (RuntimeError)",
    ],
    "a handled error is none": [TRACEBACK, undefined],
  };

for (const [name, [log, error]] of Object.entries(THREADS)) {
  test(`the uncaught error of a thread outlasts any later lines: ${name}`, () =>
    assertEquals(
      errorsIn(`${log}\n${many(1000, (i) => `line ${i}`)}`).threadErrors()[0]
        ?.text,
      error,
    ));
}

test("an error that the node has survived is not the reason for its crash", () => {
  const errors = errorsIn(TRACEBACK);
  errors.sentMs = 20;
  assertEquals(errors.crashReason()?.text, "KeyError: 1 (a.py:7)");
  errors.sentMs = 5000;
  assertEquals(errors.crashReason()?.text, undefined);
  errors.add("giving up", 5001);
  assertEquals(errors.crashReason()?.text, "giving up");
});

test("a panic is the reason for a crash, although other threads send while it prints its stack", () => {
  const errors = errorsIn(
    "thread 'main' panicked at a.rs:2:5:\nno\nstack backtrace:",
  );
  errors.add("note: Some details are omitted", 900);
  errors.sentMs = 890;
  assertEquals(
    errors.crashReason()?.text,
    "thread 'main' panicked at a.rs:2:5: no",
  );
});
