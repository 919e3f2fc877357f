/** The records, stacks and line counts of Rust's observer. */
import { assertEquals, assertRejects } from "@std/assert";
import { match } from "node:assert/strict";
import { Buffer } from "node:buffer";
import { basename, join } from "node:path";
import type { Frame } from "../../../../lib/tools/languages/runtime.ts";
import { compiler } from "../../../../lib/tools/languages/rust/build.ts";
import {
  type CountedFunction,
  countLines,
  countsOf,
  scramble,
} from "../../../../lib/tools/languages/rust/counts.ts";
import {
  type Entry,
  observer,
  parseLog,
  threadsIn,
  writesIn,
} from "../../../../lib/tools/languages/rust/observer.ts";
import {
  findRunningStack,
  findSendingStack,
  findWaitingStacks,
} from "../../../../lib/tools/languages/rust/stacks.ts";
import {
  fakeTools,
  folderWith,
  ints,
  posixTest,
  sourceIn,
} from "../../../support/languages/fakes.ts";

const own = (name: string, line = 1, file = "/p/a.rs"): Frame => ({
  name,
  file,
  line,
  isOwn: true,
});
const library = (name: string, file = "/rustc/a.rs"): Frame => ({
  name,
  file,
  isOwn: false,
});
const entry = (kind: Entry["kind"], address: number, text = ""): Entry => ({
  kind,
  addresses: [address],
  data: Buffer.from(text),
});
/** The addresses from 10 on are inside Tokio's write. */
const framesOf = ({ addresses: [address] }: Entry) => [
  library(address! >= 10 ? "tokio::io::stdout::Stdout::poll_write" : "write"),
  own("f", address),
];

Deno.test("Rust's log ends at a record without a kind", () => {
  const log = Buffer.concat([
    ints(1, 2, 2, 7, 8),
    Buffer.from("a\n"),
    ints(4, 1, 0, 9),
    ints(0, 0, 0),
    ints(1, 0, 0),
  ]);
  assertEquals(parseLog(log), [{
    ...entry("write", 7, "a\n"),
    addresses: [7, 8],
  }, entry("blocked-reader", 9)]);
  const kinds = ["write", "thread", "blocked", "blocked-reader"] as const;
  const threads = threadsIn(kinds.map((kind) => entry(kind, 1)), () => []);
  assertEquals(
    threads.map(({ isBlocked, readsInput }) => [isBlocked, readsInput]),
    [[false, false], [true, false], [true, true]],
  );
});

Deno.test("Rust: a line gets the stack of its end, or that of Tokio's copy", () => {
  const linesOf = (...entries: Entry[]) => {
    const { stacks, writes } = writesIn(entries, framesOf);
    return [
      stacks.length,
      ...writes.map(([stack, text]) => `${stacks[stack]![0]!.line} ${text}`),
    ];
  };
  assertEquals(
    linesOf(
      entry("write", 1, "a"),
      entry("write", 2, "b\n"),
      entry("write", 2, "c\n"),
    ),
    [1, "2 ab\n", "2 c\n"],
  );
  const some = [
    entry("write", 1, "a\n"),
    entry("copy", 2, "x"),
    entry("copy", 10, "a\n"),
    entry("copy", 11, "b"),
  ];
  assertEquals(linesOf(...some), [3, "10 a\n", "11 b\n", "1 a\n"]);
  assertEquals(
    linesOf(...some, entry("write", 1, "b"), entry("copy", 12, "log")),
    [1, "1 a\n"],
  );
});

Deno.test("Rust: a sender has the user's calls inside the executor, unless its own buffer has overflowed", () => {
  const frames = [
    own("vendored", 1, "/p/vendor/x/src/a.rs"),
    own("c", 1, "/p/a.c"),
    own("f", 2, "/p/./a.rs"),
    library("poll", "/tokio-1/src/runtime/task/core.rs"),
    own("main"),
  ];
  const sender = [{ file: "/p/a.rs", line: 2, name: "f" }];
  const [overflow, stdout] = [
    library("write_all_cold"),
    library("write", "/io/linewriter.rs"),
  ];
  assertEquals(findSendingStack([overflow, stdout, ...frames]), sender);
  assertEquals(findSendingStack([stdout, overflow, ...frames]), []);
});

Deno.test("Rust: a loop is reported only if all busy threads are in one function", () => {
  const thread = (...frames: Frame[]) => ({
    frames,
    isBlocked: false,
    readsInput: false,
  });
  const idle = [thread(library("sleep"), own("g")), {
    ...thread(own("g")),
    isBlocked: true,
  }, thread(library("x"))];
  assertEquals(
    findRunningStack([
      ...idle,
      thread(own("f", 3), library("park")),
      thread(own("f", 4)),
    ])?.[0]?.line,
    3,
  );
  assertEquals([
    findRunningStack(idle),
    findRunningStack([thread(own("f")), thread(own("g"))]),
  ], [undefined, undefined]);
});

posixTest("Rust: a blocked thread is stuck unless it waits for work", () => {
  const isStuck = (
    call: string,
    source: string,
    { name = "a::f", isBlocked = true, readsInput = false } = {},
  ) => {
    const file = join(folderWith({ "a.rs": source }), "a.rs");
    const line = source.split("\n").findIndex((text) =>
      text.includes("// here")
    ) + 1;
    return findWaitingStacks([{
      frames: [library(call), own(name, line, file)],
      isBlocked,
      readsInput,
    }]).length > 0;
  };
  const RECEIVE = "Receiver<T>::recv";
  const reply =
    "fn f() {\nlet (tx, rx) = channel();\nrx.recv(); // here\nother.recv();";
  const stuck = {
    send: isStuck("Sender<T>::send", ""),
    reader: isStuck("join", "", { readsInput: true }),
    reply: isStuck(RECEIVE, reply),
    call: isStuck(RECEIVE, "rpc(body).recv(); // here"),
    lock: isStuck(
      "Mutex::lock",
      "a.recv();\nm.lock() // here, not .recv\n\n\nb.recv();",
    ),
  };
  assertEquals(Object.entries(stuck).filter(([, is]) => !is), []);
  const healthy = {
    timeout: isStuck("Sender<T>::send", "", { isBlocked: false }),
    main: isStuck(RECEIVE, reply, { name: "a::main" }),
    work: isStuck(RECEIVE, "let rx = channel();\nloop {\nrx.recv(); // here"),
    given: isStuck(
      RECEIVE,
      "let rx = self.rx;\nlet tx = channel();\nrx.recv(); // here",
    ),
    noReceive: isStuck(RECEIVE, "let a = channel();\na.next(); // here"),
    pool: isStuck("Mutex::lock", "m.lock() // here\n.unwrap()\n.recv();"),
    condition: isStuck("Condvar::wait<Mutex>", "// here"),
    join: isStuck("join", "// here"),
  };
  assertEquals(Object.entries(healthy).filter(([, is]) => is), []);
});

/** Returns a function with a region for each line from 2 on. */
function counted(counts: number[], file = "/p/a.rs"): CountedFunction {
  return {
    filenames: [file],
    regions: counts.map((count, i) => [i + 2, 1, i + 2, 3, count, 0]),
  };
}

posixTest(
  "Rust's counts: in a function with an unfinished call, only a certain 0 is missed",
  () => {
    const missed = (...calls: Frame[]) =>
      countLines(
        [counted([1, 0, 0, 2 ** 63, 1])],
        [counted([9, 0, 9, 9, 9])],
        calls,
      )[0]!.missed;
    assertEquals(missed(own("f", 1), own("f", 7), own("f", 2, "/p/b.rs")), [
      3,
      4,
    ]);
    assertEquals(missed(own("f", 2)), [3, 5]);
    assertEquals(missed(own("f", 2), own("f", 6)), [3]);
    assertEquals(missed(own("f", 3)), []);
  },
);

posixTest(
  "Rust's counts: braces, openers, macros, signatures and libraries are never missed",
  () => {
    const source = [
      "",
      "a();",
      "} else {",
      "select! {",
      "fn f() {",
      "vec![];",
      "b();",
      "c()?;",
      "d();",
      "e();",
    ];
    const file = join(folderWith({ "a.rs": source.join("\n") }), "a.rs");
    const other: CountedFunction = {
      filenames: [file],
      regions: [[7, 1, 7, 5, 1, 0], [8, 4, 8, 5, 0, 0], [1, 1, 1, 9, 0, 1], [
        9,
        5,
        10,
        1,
        0,
        0,
      ]],
    };
    const functions = [
      counted([0, 0, 0, 0, 0, 0], file),
      other,
      counted([0], "/rustc/a.rs"),
      counted([0], "/p/build/x/out/a.rs"),
    ];
    assertEquals(countLines(functions, functions, []), [{
      file,
      ran: [7],
      missed: [2, 6, 9, 10],
    }]);
  },
);

Deno.test("Rust's counts: scrambling changes only the counters above 0", () => {
  match(
    scramble("# Num Counters:\n2\n# Counter Values:\n0\n1\n"),
    /^# Num Counters:\n2\n# Counter Values:\n0\n[1-9]\d+\n$/,
  );
});

posixTest(
  "Rust's counts: each installation of LLVM is tried in turn",
  async () => {
    const folder = folderWith();
    const program = {
      bin: "node",
      args: [],
      source: sourceIn(folder, compiler),
    };
    for (
      const works of [
        "/rust/bin/llvm-cov",
        "llvm-cov-19",
        "llvm-cov",
        undefined,
      ]
    ) {
      using _ = fakeTools(([tool, flag]) => {
        if (tool === "rustc") {
          return flag === "-vV" ? "LLVM version: 19.1" : "/rust/lib\n";
        }
        if (basename(tool!).startsWith("llvm-profdata")) return "";
        if (tool !== works) throw new Error("unknown format");
        return JSON.stringify({ data: [{ functions: [counted([1, 0])] }] });
      });
      const counts = await countsOf(
        program,
        Buffer.of(),
        join(folder, "profile"),
        [],
      );
      assertEquals(
        counts,
        works ? [{ file: "/p/a.rs", ran: [2], missed: [3] }] : undefined,
      );
    }
  },
);

posixTest("Rust: a log without any known frame gives no report", async () => {
  const log = Buffer.concat([ints(5, 0, 1), Buffer.from("p")]);
  const folder = folderWith({ "0.log": log });
  const program = { bin: folder, args: [], source: undefined };
  await assertRejects(
    async () =>
      await observer.translate!(undefined, join(folder, "0"), program),
    Error,
    "install binutils",
  );
});
