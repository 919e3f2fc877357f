/** The records, stacks and line counts of Rust's observer. */
import { assertEquals, assertRejects } from "@std/assert";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import type { Frame } from "../../../../lib/tools/languages/runtime.ts";
import { countLines } from "../../../../lib/tools/languages/rust/counts.ts";
import type { MappedFunction } from "../../../../lib/tools/languages/rust/coverage_map.ts";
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
  folderWith,
  ints,
  longs,
  posixTest,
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
  assertEquals(
    [
      findRunningStack(idle),
      findRunningStack([thread(own("f")), thread(own("g"))]),
    ],
    [undefined, undefined],
  );
});

posixTest("Rust: a blocked thread is stuck unless it waits for work", () => {
  const isStuck = (
    call: string,
    source: string,
    { name = "a::f", isBlocked = true, readsInput = false } = {},
  ) => {
    const file = join(folderWith({ "a.rs": source }), "a.rs");
    const line =
      source.split("\n").findIndex((text) => text.includes("// here")) + 1;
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

/** The values of the counters 0 to 3. */
const COUNTERS = longs(0, 1, 5, 5);

/** A region's line, the counter that gives its count, and a counter to subtract. */
type Row = [line: number, counter: number, subtracted?: number];

function mapped(rows: Row[], file = "/p/a.rs", column = 1): MappedFunction {
  const regions = rows.map(([line, counter, subtracted]) => {
    const formula = new Map([[counter, 1]]);
    if (subtracted !== undefined) formula.set(subtracted, -1);
    return { line, column, lastLine: line, formula };
  });
  return { file, regions };
}

function countsOf(functions: MappedFunction[], ...calls: Frame[]): string {
  return countLines(functions, COUNTERS, calls)
    .flatMap(({ lines = [] }) => lines)
    .map(({ line, count }) => `${line}: ${count}`).join(", ");
}

posixTest(
  "Rust's counts: in a function with an unfinished call, only a certain 0 is reported",
  () => {
    const functions = [mapped([[2, 2], [3, 0], [4, 2, 3], [6, 2, 1]])];
    assertEquals(
      countsOf(functions, own("f", 1), own("f", 7), own("f", 2, "/p/b.rs")),
      "2: 5, 3: 0, 4: 0, 6: 4",
    );
    assertEquals(countsOf(functions, own("f", 2)), "3: 0");
    assertEquals(countsOf(functions, own("f", 3)), "");
    assertEquals(countsOf(functions, own("f", 5)), "");
  },
);

posixTest(
  "Rust's counts: a thread in a closure leaves the counts of the function around it",
  () => {
    const functions = [mapped([[2, 1], [4, 1]]), mapped([[3, 2]])];
    assertEquals(countsOf(functions, own("f", 3)), "2: 1, 4: 1");
  },
);

posixTest(
  "Rust's counts: a line has the highest count of its leftmost function, summed over all instances",
  () => {
    const instance = mapped([[2, 0], [2, 1]]);
    const closure = mapped([[2, 2]], "/p/a.rs", 9);
    assertEquals(countsOf([instance, closure, instance]), "2: 2");
  },
);

posixTest(
  "Rust's counts: braces, openers, macros, loops and libraries have none",
  () => {
    const source = [
      "a();",
      "} else {",
      "} else if b {",
      "select! {",
      "vec![];",
      "A => { // note",
      "'a: for b in c {",
      "let d = {",
      "let e = f {",
      "g: u8,",
    ];
    const file = join(folderWith({ "a.rs": source.join("\n") }), "a.rs");
    assertEquals(
      countsOf([
        mapped(source.map((_, i) => [i + 1, 0]), file),
        mapped([[1, 1]], "/rustc/a.rs"),
        mapped([[1, 1]], "/p/build/x/out/a.rs"),
      ]),
      "1: 0, 3: 0, 5: 0, 9: 0",
    );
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
