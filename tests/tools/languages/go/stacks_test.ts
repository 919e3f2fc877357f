/** The goroutines, panics and races that Go prints. */
import { assertEquals } from "@std/assert";
import {
  errors,
  frameOf,
  races,
  stacks,
} from "../../../../lib/tools/languages/go/stacks.ts";
import { END_OF_STACKS } from "../../../../lib/tools/languages/shared/stacks.ts";

const LIBRARY = "github.com/jepsen-io/maelstrom/demo/go.(*Node)";

function calls(...symbols: string[]) {
  return symbols.flatMap((symbol) => {
    const folder = symbol.startsWith("main.")
      ? "/p"
      : `/go/src/${symbol.split(".")[0]}`;
    return [`${symbol}(0x1)`, `\t${folder}/a.go:7 +0x1d`];
  });
}

function goroutine(state: string, ...symbols: string[]) {
  return [`goroutine 2 [${state}]:`, ...calls(...symbols)];
}

Deno.test("Go: a frame is the user's unless its name and its file show a library", () => {
  const isOwn = (symbol: string, file: string) =>
    frameOf(symbol, file, 1).isOwn;
  assertEquals(
    [isOwn("log.Add", "/p/log/a.go"), isOwn("main.f", "/src/log/a.go")],
    [true, true],
  );
  const others = [
    "/m/x@v1.2.3/a.go",
    "/p/vendor/a.b/c.go",
    "/p/gyre_probe.go",
    "gyre_switches.go",
  ];
  assertEquals(others.filter((file) => isOwn("main.f", file)), []);
  assertEquals(frameOf("a.b/c.(*Set[...]).add", "/a.go", 1).name, "(*Set).add");
});

Deno.test("Go: the first panic has the places of all goroutines, and the depth of its own", () => {
  const log = [
    "log",
    "panic: no ",
    ...goroutine("running", "sync.f", "main.f"),
    ...goroutine("select", "main.g"),
  ];
  const found = errors.find(log).map(({ places, ...crash }) => ({
    ...crash,
    places: places.map(({ text }) => text),
  }));
  assertEquals(found, [{
    at: 1,
    text: "panic: no",
    depth: 2,
    places: ["/go/src/sync/a.go:7", "/p/a.go:7", "/p/a.go:7"],
  }]);
  assertEquals(errors.find(["no panic: here"]), []);
});

Deno.test("Go: a goroutine is blocked at a lock, at a send, in a handler, or as main in a deadlock", () => {
  const wait = (lines: string[], isDeadlocked = false) => {
    const found = stacks.waitOf(lines, isDeadlocked);
    return found && [found.call, found.isLock];
  };
  assertEquals(wait(goroutine("semacquire", "sync.(*Mutex).Lock", "main.f")), [
    "sync.Mutex.Lock",
    true,
  ]);
  assertEquals(
    wait(goroutine("chan send, 2 minutes", "runtime.chansend1", "main.f")),
    ["chan send", false],
  );
  assertEquals(wait(goroutine("select", `${LIBRARY}.SyncRPC`, "main.f")), [
    "maelstrom.Node.SyncRPC",
    false,
  ]);
  const main = ["goroutine 1 [select]:", ...calls("main.main")];
  assertEquals([wait(main, true), wait(main)], [["select", false], undefined]);
  assertEquals(wait(goroutine("select", "main.f"), true), undefined);
  assertEquals(
    wait(goroutine("semacquire", `${LIBRARY}.Run`, "main.main")),
    undefined,
  );
  assertEquals(
    wait(goroutine("sleep", "main.f", `${LIBRARY}.handle`)),
    undefined,
  );
  assertEquals(wait(goroutine("chan send", "sync.f")), undefined);
  assertEquals(
    ["select", "sleep"].map((state) => stacks.isParked!(goroutine(state))),
    [true, false],
  );
});

Deno.test("Go: a runnable goroutine may loop only if none of the user's is running, and if it isn't idle or new", () => {
  const running = goroutine("running", "main.f");
  const runnable = goroutine("runnable", "main.g");
  const allocating = goroutine(
    "GC assist wait",
    "runtime.gopark",
    "runtime.mallocgc",
    "main.f",
  );
  const unstarted = [
    "goroutine 3 [runnable]:",
    "main.h()",
    "\t/p/a.go:1",
    ...calls("runtime.goexit"),
  ];
  const inlined = [...unstarted.slice(0, 3), ...calls("main.f")];
  const idle = [
    [...goroutine("running", "runtime.gopark"), "created by runtime.init"],
    goroutine("select", "main.f"),
    goroutine("runnable", "time.Sleep", "main.f"),
    unstarted,
  ];
  assertEquals(stacks.running!([runnable, running]), [running]);
  assertEquals(stacks.running!([...idle, runnable, allocating, inlined]), [
    runnable,
    allocating,
    inlined,
  ]);
});

Deno.test("Go: a dump is complete once it has registers, a deadlock or Gyre's end", () => {
  const ends = ["other", "rip    0x1", stacks.deadlock!, END_OF_STACKS];
  assertEquals(ends.map((end) => stacks.isPartial!(["a", end])), [
    true,
    false,
    false,
    false,
  ]);
});

Deno.test("Go: a race names the library's function, and is ignored if only Maelstrom's library has it", () => {
  assertEquals(
    races.libraryCall!(calls("bytes.grow", "bytes.Write", "main.f")),
    "Write",
  );
  assertEquals(
    races.libraryCall!(calls("runtime.mapassign", "main.f")),
    undefined,
  );
  assertEquals(races.libraryCall!(calls("main.f")), undefined);
  const counts = [
    [`${LIBRARY}.Init`],
    [`${LIBRARY}.ID`, "main.f"],
    ["bytes.Write"],
  ]
    .map((symbols) => races.framesOf(calls(...symbols))?.length);
  assertEquals(counts, [undefined, 2, 1]);
});
