/** The variables, errors, stacks and blind spots of each language. */
import { Buffer } from "node:buffer";
import { join } from "node:path";
import { assertEquals, assertThrows } from "@std/assert";
import { c } from "../../../lib/tools/languages/c.ts";
import { dotnet } from "../../../lib/tools/languages/dotnet.ts";
import { go } from "../../../lib/tools/languages/go/go.ts";
import { javascript } from "../../../lib/tools/languages/javascript/javascript.ts";
import { jvm } from "../../../lib/tools/languages/jvm/jvm.ts";
import { otherInterpreter } from "../../../lib/tools/languages/other_interpreter.ts";
import { isLibrary } from "../../../lib/tools/languages/python/libraries.ts";
import {
  installPauses,
  readReport,
} from "../../../lib/tools/languages/python/pauses.ts";
import { python } from "../../../lib/tools/languages/python/python.ts";
import type {
  Coverage,
  Runtime,
} from "../../../lib/tools/languages/runtime.ts";
import {
  compiledLanguages,
  detectsRaces,
  probeAdvice,
  programFile,
  runtimeOf,
} from "../../../lib/tools/languages/runtimes.ts";
import { leakyLibrary } from "../../../lib/tools/languages/rust/leaky_library.ts";
import { rust } from "../../../lib/tools/languages/rust/rust.ts";
import { pathsIn } from "../../../lib/tools/languages/shared/folders.ts";
import { parseProbeLine } from "../../../lib/tools/languages/shared/probe.ts";
import { ProgramError } from "../../../lib/tools/languages/shared/program_errors.ts";
import { sourceAt } from "../../../lib/tools/languages/source.ts";
import {
  folderWith,
  posixTest,
  sourceIn,
} from "../../support/languages/fakes.ts";

const VIRTUAL = { directory: "", interleaves: false };
const EARLY = { ...VIRTUAL, collectsEarly: true };

/** Returns the position, the text and the places of each error. A place in a library is in brackets. */
function errorsIn({ errors }: Runtime, ...log: string[]) {
  return errors!.find(log).map(({ at, text, places }) => [
    at,
    text,
    ...places.map(({ text, file, line, isOwn }) => {
      const place = text ?? `${file}:${line}`;
      return isOwn ? place : `[${place}]`;
    }),
  ]);
}

Deno.test("a program's language follows from its name, or from a mark in its bytes", () => {
  const file = (path: string, text = "") =>
    programFile(path, () => Buffer.from(text, "latin1"));
  const marks = {
    JavaScript: ["NODE_EXTRA_CA_CERTS", "libnode.so"],
    ".NET": ["hostfxr_main"],
    Go: ["\xff Go buildinf:", "go:buildid"],
    Rust: ["/rustc/", "RUST_BACKTRACE"],
    Haskell: ["GHC RTS", "libHSrts"],
    "C and C++": [""],
  };
  for (const [name, texts] of Object.entries(marks)) {
    for (const text of texts) {
      assertEquals(runtimeOf(file("node", `\x7fELF${text}`))?.name, name);
    }
  }
  assertEquals(
    ["/bin/python3.13t", "C:\\java.exe", "dotnet", "ruby3.2", "node"].map((
      path,
    ) => runtimeOf(file(path))),
    [python, jvm, dotnet, otherInterpreter, undefined],
  );
  assertEquals(
    ["__tsan_init", "ThreadSanitizer: ", ""].map((text) =>
      detectsRaces(file("a", text))
    ),
    [true, true, false],
  );
  assertEquals(compiledLanguages(), "Go or Rust");
});

posixTest(
  "a folder's manifest chooses its compiler, and a runnable file is no source",
  () => {
    const folder = folderWith({
      "a.go": "",
      "Cargo.toml": "",
      "run.go": "//usr/bin/env go run",
      "sub/b.go": "",
    });
    const read = (name: string) => {
      const source = sourceAt(join(folder, name));
      return source && [source.compiler, source.file];
    };
    assertEquals(
      [".", "Cargo.toml", "a.go", "sub", "run.go", "missing.go"].map(read),
      [
        [rust.compiler, undefined],
        [rust.compiler, undefined],
        [go.compiler, "a.go"],
        [go.compiler, undefined],
        undefined,
        undefined,
      ],
    );
  },
);

posixTest(
  "virtual time makes each runtime repeatable, and the user's variables win",
  () => {
    const env = { A: "a" };
    for (const runtime of [go, dotnet, jvm, javascript]) {
      assertEquals(runtime.variables!(env), env);
    }
    assertEquals(go.variables!({ GODEBUG: "own" }, VIRTUAL), {
      GOMAXPROCS: "1",
      GODEBUG: "own",
    });
    assertEquals(go.variables!({}, { ...VIRTUAL, interleaves: true }), {
      GOMAXPROCS: "2",
      GODEBUG: "asyncpreemptoff=1",
    });
    assertEquals(dotnet.variables!(env, VIRTUAL), {
      ...env,
      DOTNET_EnableDiagnostics: "0",
    });
    assertEquals(dotnet.variables!({}, EARLY)["DOTNET_GCgen0size"], "400000");
    assertEquals(python.variables!(env), { ...env, PYTHONFAULTHANDLER: "1" });
    assertEquals(
      python.variables!({}, VIRTUAL)["PYTHONDONTWRITEBYTECODE"],
      "1",
    );
    assertEquals(jvm.variables!({}, VIRTUAL), {
      JAVA_TOOL_OPTIONS: "-XX:-UsePerfData -XX:-UseContainerSupport",
    });
    assertEquals(
      jvm.variables!(
        { TMPDIR: "/t", JAVA_TOOL_OPTIONS: "-own" },
        EARLY,
      )["JAVA_TOOL_OPTIONS"],
      '-Xms16m -Xmn4m "-Djava.io.tmpdir=/t" -own',
    );
  },
);

posixTest("in virtual time, Deno gets a cache with only its downloads", () => {
  const directory = folderWith();
  assertEquals(
    javascript.variables!(
      { DENO_DIR: "/own", NODE_OPTIONS: "-own" },
      { ...EARLY, directory },
    ),
    {
      DENO_NO_UPDATE_CHECK: "1",
      TSX_DISABLE_CACHE: "1",
      DENO_DIR: join(directory, "deno"),
      NODE_OPTIONS: "--max-semi-space-size=1 -own",
    },
  );
  assertEquals(
    pathsIn(join(directory, "deno")).map((path) => Deno.readLinkSync(path)),
    ["/own/npm", "/own/remote"],
  );
  const env = javascript.variables!(
    { XDG_CACHE_HOME: "/c" },
    { ...VIRTUAL, directory: folderWith() },
  );
  assertEquals(
    [Deno.readLinkSync(`${env["DENO_DIR"]}/npm`), env["NODE_OPTIONS"]],
    ["/c/deno/npm", undefined],
  );
});

Deno.test("locks are a blind spot if a traced program has threads, and none has stopped at one", () => {
  const search: Coverage = {
    runtime: undefined,
    machine: "traced",
    detectsRaces: true,
    hasThreads: true,
    locks: "not-reached",
  };
  const bugs = (runtime: Runtime, changes: Partial<Coverage> = {}) =>
    runtime.blindSpots({ ...search, ...changes }).map(({ bugs }) => bugs);
  const LOCKS = "thread switches at locks";
  assertEquals(
    [bugs(go), bugs(c), bugs(rust)],
    [[LOCKS], [LOCKS], [LOCKS, "races between atomic operations"]],
  );
  assertEquals(
    [
      bugs(go, { locks: "stopped" }),
      bugs(go, { machine: "real" }),
      bugs(go, { hasThreads: false }),
    ],
    [[], [], []],
  );
  for (const runtime of [c, rust, jvm, python]) {
    assertEquals(bugs(runtime, { hasThreads: false, detectsRaces: false }), []);
  }
  const step = (machine: Coverage["machine"]) =>
    jvm.blindSpots({ ...search, machine })[0]!.step.split(" without")[0];
  assertEquals(
    [step("real"), step("traced")],
    ["look for n++", "Gyre switches them only at system calls: look for n++"],
  );
});

Deno.test("Rust: the first panic has its message and its place, but not its thread's id", () => {
  assertEquals(
    errorsIn(
      rust,
      "log",
      "thread 'main' (42) panicked at src/a.rs:3:5:",
      "bad",
      "thread 'b' panicked at",
    ),
    [[1, "thread 'main' panicked at src/a.rs:3:5: bad", "src/a.rs:3"]],
  );
  assertEquals(
    errorsIn(rust, "thread 'a' panicked at 'old', a.rs:1:1", "note"),
    [[0, "thread 'a' panicked at 'old', a.rs:1:1"]],
  );
  for (
    const file of [
      "vendor/x/src/a.rs",
      "/rustc/a.rs",
      "/cargo/registry/25cdd57fae9f0462/hashbrown-0.17.1/src/raw.rs",
    ]
  ) {
    assertEquals(
      errorsIn(rust, `thread 'a' panicked at ${file}:1:1:`)[0]![2],
      `[${file}:1]`,
    );
  }
  assertEquals(errorsIn(rust, "log"), []);
  assertEquals(
    ["call_async", "rpc"].map((call) =>
      leakyLibrary.cause(call).endsWith("of call_async")
    ),
    [true, false],
  );
});

Deno.test("Java: an exception starts with the places of its root cause", () => {
  const log = [
    "AException: a",
    "log",
    "\tat A.f(A.java:1)",
    "Caused by: B",
    "\tat A.g(A.java:2)",
    "Caused by: C",
    "\tat java.base/java.util.Map.get(Map.java:3)",
  ];
  assertEquals(errorsIn(jvm, ...log, "Error without a stack"), [[
    0,
    "AException: a. Caused by: C",
    "[Map.java:3]",
    "A.java:1",
    "A.java:2",
    "[Map.java:3]",
  ]]);
  assertEquals(jvm.errors!.find(log)[0]!.depth, 1);
  assertEquals(errorsIn(jvm, "\tjava.lang.UnsupportedClassVersionError: A"), [[
    0,
    "java.lang.UnsupportedClassVersionError: A",
  ]]);
});

Deno.test("Java: a thread is blocked at a monitor or a lock, but not in other waits", () => {
  const call = (state: string, method: string, own = "\tat A.f(A.java:1)") =>
    jvm.stacks!.waitOf([
      `   java.lang.Thread.State: ${state}`,
      `\tat java.util.concurrent.${method}(Native Method)`,
      own,
      "",
      "\tat A.g(A.java:2)",
    ], false)?.call;
  const LOCK = "locks.ReentrantLock.lock";
  assertEquals(
    [call("BLOCKED", "x"), call("WAITING", LOCK)],
    ["synchronized", "ReentrantLock.lock"],
  );
  assertEquals(
    [
      call("RUNNABLE", LOCK),
      call("WAITING", "Queue.take"),
      call("BLOCKED", "x", ""),
    ],
    [undefined, undefined, undefined],
  );
});

Deno.test(".NET, Ruby and C: only the user's frames count", () => {
  assertEquals(
    errorsIn(
      dotnet,
      "System.Exception: a",
      "   at System.F()",
      "   at A.F() in /A.cs:line 3",
    ),
    [[0, "System.Exception: a", "/A.cs:3"]],
  );
  assertEquals(
    errorsIn(otherInterpreter, "log", "a.rb:1:in 'f': no (KeyError)"),
    [[1, "a.rb:1:in 'f': no (KeyError)"]],
  );
  assertEquals(
    c.races!.framesOf([
      "  Read",
      "    #0 memcpy <null> (libc.so.6+0x1)",
      "    #1 add(int) /a.cc:12:3 (node+0x4a1)",
    ]),
    [
      { name: "memcpy", file: undefined, line: undefined, isOwn: false },
      { name: "add", file: "/a.cc", line: 12, isOwn: true },
    ],
  );
});

posixTest(
  "JavaScript: an error has the places around it, and a quoted line is no error",
  () => {
    assertEquals(
      errorsIn(
        javascript,
        "/a.js:2",
        "throw new Error()",
        "^",
        "Error: a",
        "    at f (/node_modules/x.js:1:1)",
        "error: b",
        "    at file:///b.ts:3:4",
      ),
      [
        [3, "Error: a", "/a.js:2", "[/node_modules/x.js:1:1]"],
        [5, "error: b", "file:///b.ts:3:4"],
      ],
    );
    assertEquals(
      errorsIn(javascript, "/a.js:2", "text", "(Use `node --trace-uncaught"),
      [[1, "text", "/a.js:2"]],
    );
    assertEquals(
      errorsIn(javascript, "n1 error: an RPC callback failed: no (/a.js:1:2)"),
      [[0, "an RPC callback failed: no", "/a.js:1:2"]],
    );
  },
);

posixTest(
  "Python: an exception counts unless it is a group, or another one has replaced it",
  () => {
    const frame = (line: number) => `  File "a.py", line ${line}, in f`;
    assertEquals(
      errorsIn(
        python,
        frame(1),
        "KeyError: 1",
        "During handling of the above",
        frame(2),
        frame(3),
        "Stop",
        frame(4),
        "ExceptionGroup: g",
        `  | ${frame(5)}`,
        "log",
        "  | ValueError",
      ),
      [[5, "Stop", "a.py:3", "a.py:2"], [9, "log", "a.py:5"]],
    );
    assertEquals(errorsIn(python, frame(1), "a log", "b:", "ValueError"), [[
      3,
      "ValueError",
      "a.py:1",
    ]]);
  },
);

posixTest(
  "Python: the source tells whether a thread waits for a lock, idles or computes",
  () => {
    const file = join(
      folderWith({ "a.py": "  with self.lock:\nsleep(1)\nn += 1" }),
      "a.py",
    );
    const [locked, idle, busy] = [1, 2, 3].map((
      line,
    ) => [`  File "${file}", line ${line} in f`]);
    const { waitOf, running } = python.stacks!;
    const semaphore = ['  File "<frozen x>", line 1 in acquire', ...locked!];
    assertEquals(
      [locked!, busy!, semaphore, []].map((lines) =>
        waitOf(lines, false)?.call
      ),
      ["with self.lock", undefined, undefined, undefined],
    );
    assertEquals(running!([locked!, idle!, busy!, []]), [busy]);
  },
);

posixTest(
  "Python: the standard library is the folder with os.py and encodings",
  () => {
    const folder = folderWith({
      "std/os.py": "",
      "std/encodings/a.py": "",
      "std/json/a.py": "",
      "lib/python3/os.py": "",
    });
    const files = [
      `${folder}/std/json/a.py`,
      "/missing/lib/python3/a.py",
      "gyre-python/a.py",
      "/site-packages/a.py",
      `${folder}/lib/python3/os.py`,
      "a.py",
    ];
    assertEquals(files.map(isLibrary), [true, true, true, true, false, false]);
  },
);

posixTest(
  "Python: pauses install only their own modules, once, and report inside any line",
  () => {
    const folder = folderWith();
    const modules = join(folder, "gyre-python");
    const load = installPauses(folder);
    const plan = { seed: 1, share: 1, maxMs: 1 };
    const env = load({ PYTHONPATH: "/own" }, plan);
    assertEquals(env, {
      PYTHONPATH: `${modules}:/own`,
      GYRE_PAUSES: env["GYRE_PAUSES"],
    });
    assertEquals(JSON.parse(Deno.readTextFileSync(env["GYRE_PAUSES"]!)), plan);
    assertEquals(load(env, plan), env);
    assertEquals(
      pathsIn(modules),
      ["_gyre_files.py", "_gyre_isolation", "_gyre_pauses", "sitecustomize.py"]
        .map((name) => join(modules, name)),
    );
    assertEquals(
      ['loggyre-pauses {"waitMs":1}', "gyre-pauses {", "12345678901 2"].map(
        readReport,
      ),
      [{ waitMs: 1 }, undefined, undefined],
    );
  },
);

posixTest(
  "another interpreter follows from the first line, or else from the extension",
  () => {
    const launch = (named: string[], isStartable = false) =>
      otherInterpreter.scripts!.launch!({
        path: "a.pl",
        named,
        isStartable,
        locate: (name) => name === "gone" ? undefined : `/${name}`,
      });
    assertEquals(launch(["/bin/ruby", "-w"]), {
      interpreter: "ruby",
      bin: "/ruby",
      args: ["-w", "a.pl"],
      firstLine: ["ruby", "-w"],
    });
    assertEquals([launch([])?.bin, launch([], true)], ["/perl", undefined]);
    assertThrows(
      () => launch(["gone"]),
      ProgramError,
      "a.pl needs gone, which is not in the PATH",
    );
  },
);

posixTest(
  "a probe's line has only the fields that it knows, and the advice names the languages with probes",
  () => {
    assertEquals(
      [
        "loggyre-probe\t1\t2\tf\t3\tn\tc\tu\td\tv",
        "gyre-probe\t1\t2\t\t",
        "gyre-probe\tend\tGo",
        "gyre-probe\tfailed\tno",
        "log",
      ].map(parseProbeLine),
      [
        {
          objects: 1,
          bytes: 2,
          site: {
            file: "f",
            line: 3,
            name: "n",
            calls: "c",
            unit: "u",
            dependency: "d",
            variable: "v",
          },
        },
        { objects: 1, bytes: 2, site: {} },
        { end: "Go" },
        { failed: "no" },
        undefined,
      ],
    );
    assertEquals(
      probeAdvice(sourceIn(".", go.compiler!)).split(" in ").at(-1),
      "Go",
    );
    assertEquals(
      probeAdvice(undefined).replace(/\(.*?\)/g, "(…)"),
      "the node needs a probe. Go and Rust (…) get one if --bin names their source. Python, Java and JavaScript (…) get one unless their variables are ignored or replaced",
    );
  },
);
