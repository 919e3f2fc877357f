/** Race reports and stacks as text. `tests/tools/search/programs/threads.system.ts` has real programs. */
import { assertEquals } from "@std/assert";
import { listStuckStacks } from "../../../../lib/tools/diagnosis/analysis/stuck.ts";
import {
  stuckNodeLines,
  waitLines,
} from "../../../../lib/tools/diagnosis/words/thread_lines.ts";
import { ThreadEvidence } from "../../../../lib/tools/runner/threads/evidence.ts";
import { testOn } from "../../../support/report/test_on.ts";
import { raceLines } from "../../../../lib/tools/diagnosis/stacks/data_race.ts";

const LIBRARY = "github.com/jepsen-io/maelstrom/demo/go.(*Node)";
const BORDER = "==================";

/** Returns Go's lines for frames such as "main.serve server.go:12". */
const stack = (...frames: string[]) =>
  frames.flatMap((frame) => {
    const [name, place] = frame.split(" ");
    const path = place
      ? `/my code/${place}`
      : `/go/src/${name!.split(".")[0]}/a.go:1`;
    return [`${name}(0x1, {0x2})`, `\t${path} +0x1d`];
  });
const report = (later: string[], earlier: string[]) => [
  BORDER,
  "WARNING: DATA RACE",
  "Read at 0x00c0 by goroutine 9:",
  ...later,
  "Previous write at 0x00c0 by main goroutine:",
  ...earlier,
  "Goroutine 9 (running) created at:",
  ...stack("main.main main.go:99"),
  BORDER,
];

function racesIn(log: readonly string[], counts = true): string[] {
  const evidence = new ThreadEvidence();
  log.forEach(evidence.follow("n1", () => counts));
  return raceLines(testOn(["1"], [], { races: evidence.races }).result);
}

Deno.test("a race names the user's innermost frames, once for each pair of places", () => {
  const read = stack(
    "encoding/json.Marshal",
    `${LIBRARY}.Reply`,
    "example.com/x/set.(*Set).All x@v1.2.0/set.go:7",
    "example.com/y.Each vendor/example.com/y/each.go:3",
    "gossip/store.(*Store).Send x@v2/store.go:12",
    "main.main.func1 main.go:30",
  );
  const write = stack("runtime.mapassign", "main.add vendor/app/main.go:5");
  const log = [
    ...report(["Received a message", ...read], write),
    ...report(write, read),
    ...report(write, write),
  ];
  assertEquals(racesIn(log), [
    "Two accesses in n1 are a data race:",
    "  main.go:5    add            write",
    "  store.go:12  (*Store).Send  read",
    "Two accesses in n1 are a data race:",
    "  main.go:5  add  write",
    "  main.go:5  add  read",
    "  The log of n1 has their stacks.",
  ]);
  assertEquals(racesIn(log, false), []);
});

Deno.test("a race with an access that Maelstrom's library makes on its own doesn't count", () => {
  const ticker = stack(`${LIBRARY}.NodeIDs`, "main.gossip main.go:8");
  const init = stack(`${LIBRARY}.Init`, `${LIBRARY}.Run.func2`);
  assertEquals(racesIn(report(ticker, init)), []);
  assertEquals(racesIn(report(init, ticker)), []);
});

Deno.test("ThreadSanitizer: types are left out, and a program without lines gets advice", () => {
  const log = (place: string) => [
    "WARNING: ThreadSanitizer: data race (pid=1)",
    "  Write of size 4 at 0x7b by thread T2 (mutexes: write M1):",
    "    #0 memmove <null> (libtsan.so.2+0x5e)",
    "    #1 void std::fill<int*>(int*, int*) <null> (node+0x1a)",
    `    #2 int Log<std::pair<int, int> >::at(int) const ${place} (node+0x2b)`,
    "  Previous atomic read of size 4 at 0x7b by main thread:",
    `    #0 operator() ${place} (node+0x3c) (BuildId: 12)`,
    BORDER,
  ];
  assertEquals(racesIn(log("/my code/log.h:8:3")).slice(1, 3), [
    "  log.h:8  operator()  read",
    "  log.h:8  Log::at     write",
  ]);
  assertEquals(racesIn(log("<null>")).slice(2), [
    "  ?  Log::at     write",
    "  The log of n1 has their stacks. For files and lines, build with -g.",
  ]);
});

Deno.test("goroutines that idle are no evidence, but handlers and requests that wait are", () => {
  const handler = [`${LIBRARY}.handleMessage`, `${LIBRARY}.Run.func2`];
  const goroutines: [state: string, ...frames: string[]][] = [
    ["syscall", "bufio.(*Scanner).Scan", `${LIBRARY}.Run`, "main.main a.go:1"],
    ["chan receive", "runtime.chanrecv2", "main.tick a.go:2"],
    ["select", "runtime.selectgo", "main.work a.go:3"],
    ["sleep", "time.Sleep", "main.retry a.go:4", ...handler],
    ["chan send", "runtime.chansend1", `${LIBRARY}.SyncRPC.func1`],
    [
      "chan receive, 2 minutes",
      "runtime.chanrecv1",
      "main.read a.go:5",
      ...handler,
    ],
    ["select", "runtime.selectgo", `${LIBRARY}.SyncRPC`, "main.ask a.go:6"],
    ["chan send", "runtime.chansend1", "main.queue a.go:7"],
    ["semacquire", "sync.(*Mutex).Lock", "main.add a.go:8"],
  ];
  const evidence = new ThreadEvidence();
  evidence.expectStacks("n1");
  goroutines.flatMap(([state, ...frames], i) => [
    `goroutine ${i + 1} gp=0xc0 m=nil [${state}]:`,
    ...stack(...frames),
  ]).forEach(evidence.follow("n1", () => false));
  assertEquals(waitLines(evidence.stacks[0]!), [
    "At least 4 goroutines of n1 are blocked:",
    "  a.go:5  read   chan receive",
    "  a.go:6  ask    maelstrom.Node.SyncRPC",
    "  a.go:7  queue  chan send",
    "  a.go:8  add    sync.Mutex.Lock",
  ]);
});

Deno.test("only a looping node shows its running goroutines, and no bystanders", () => {
  const shown = (looping: string | undefined, ...goroutines: string[][]) => {
    const evidence = new ThreadEvidence();
    evidence.expectStacks("n1");
    goroutines.flatMap(([state, ...frames], i) => [
      `goroutine ${i + 1} [${state}]:`,
      ...stack(...frames),
    ]).forEach(evidence.follow("n1", () => false));
    return stuckNodeLines(evidence.stacks[0]!, looping).join().match(/a.go:\d/g)
      ?.join();
  };
  const runnable = ["runnable", "runtime.asyncPreempt", "main.a a.go:1"];
  const woken = ["runnable", "time.Sleep", "main.b a.go:2"];
  assertEquals(shown(undefined, runnable), undefined);
  assertEquals(shown("n1", runnable, woken), "a.go:1");
  assertEquals(shown("n1", runnable, ["running", "main.c a.go:3"]), "a.go:3");
  assertEquals(shown("n1", runnable, ["running"]), undefined);
});

Deno.test("after a fault, a silent node counts as stuck only if it misses a final request", () => {
  const stacks = [{
    node: "n1",
    unit: "thread",
    waits: [],
    threads: [],
    isPartial: false,
  }] as const;
  const { result } = testOn(["3c"], [{ f: "read", node: "n1", result: [] }], {
    stacks,
  });
  const count = (final: boolean, faults: number) =>
    listStuckStacks({
      ...result,
      history: [{ ...result.history[0]!, unanswered: "timeout", final }],
      findings: [],
      causedFaults: Array(faults).fill({ kind: "partition" }),
    }).length;
  assertEquals([count(false, 0), count(false, 1), count(true, 1)], [1, 0, 1]);
});
