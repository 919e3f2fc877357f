/** The exact text of each kind of verdict. */
import { assertEquals } from "@std/assert";
import { statementLines } from "../../../lib/tools/diagnosis/words/note.ts";
import { amount, duration } from "../../../lib/tools/leaks/amounts.ts";
import type { LineSample } from "../../../lib/tools/leaks/by_line/samples.ts";
import {
  effortLines,
  reasonText,
  stormLines,
} from "../../../lib/tools/leaks/reasons.ts";
import type {
  ByLine,
  Leak,
  LeakResult,
  NoVerdict,
  Verdict,
} from "../../../lib/tools/leaks/verdict.ts";
import { progressText, verdictLines } from "../../../lib/tools/leaks/words.ts";
import {
  byLine,
  leak,
  lineSample,
  sample,
} from "../../support/leaks/made_up.ts";

const SITE = { name: "Callback", objects: 40, bytes: 4000 };
const PASS = {
  verdict: "no-leak",
  messages: 400,
  bytes: 5e6,
  smallestLeak: 9,
} as const;
const NO_EFFORT = {
  ms: { start: 0, timers: 0, messages: 0, reports: 0 },
  wakeUps: 0,
  nodeSeconds: 0,
  messages: 0,
  bytes: 0,
};
const unknown = (reason: string, more = {}) =>
  ({ verdict: "unknown", reason, ...more }) as NoVerdict;

function linesOf(result: Omit<LeakResult, "log">, leakLoad = {}) {
  const options = {
    nodeIds: ["n1"],
    load: { leakLoad, unchecked: [] } as never,
  };
  return statementLines(verdictLines({ ...result, log: [] }, options, "")).map((
    line,
  ) => line.replace(/(leaking line|To get one), .*/, "$1, …"));
}

function bySize(verdict: Verdict, last = {}, more = {}) {
  const counts = { unanswered: 900, rpcs: 700, requests: 50, replies: 40 };
  const samples = [
    sample({ bytes: 2e6, threads: 3 }),
    sample({ ms: 150e3, bytes: 4e6 }),
    sample({ ms: 300e3, bytes: 9e6, threads: 30, ...counts, ...last }),
  ];
  return linesOf({ verdict, samples, ...more });
}

/** Returns the lines for a run whose question has two samples. */
function withProbe(
  verdict: Verdict,
  run: Partial<ByLine>,
  last: Partial<LineSample> = {},
  leakLoad = {},
) {
  const { question = "lost" } = run;
  const counts = {
    unanswered: 210,
    rpcs: 160,
    writes: 31,
    requests: 100,
    released: 75,
    delivered: 12,
  };
  const samples = [
    lineSample({
      question,
      ms: 1000,
      unanswered: 10,
      rpcs: 10,
      writes: 1,
      released: 5,
      delivered: 2,
    }),
    lineSample({ question, ms: 9000, rounds: 4, ...counts, ...last }),
  ];
  return linesOf(
    { verdict, samples, byLine: byLine(run), effort: NO_EFFORT },
    leakLoad,
  );
}

Deno.test("words: a unit starts where its number becomes readable", () => {
  assertEquals(
    [1, 2.55, 10.4, 9999, 1e4, 999_000, 1e6, 1e9].map((bytes) =>
      amount("bytes", bytes)
    ),
    [
      "1 byte",
      "2.6 bytes",
      "10 bytes",
      "10,000 bytes",
      "10 kB",
      "1,000 kB",
      "1 MB",
      "1 GB",
    ],
  );
  assertEquals(
    [amount("threads", 12_345), amount("files", 1)],
    ["12,300 threads", "1 open file"],
  );
  assertEquals([119e3, 120e3, 7199e3, 7200e3].map(duration), [
    "119 virtual seconds",
    "2 virtual minutes",
    "120 virtual minutes",
    "2 virtual hours",
  ]);
});

Deno.test("words: the progress counts the faults of the current question", () => {
  const counts = { ms: 3000, bytes: 2e6, unanswered: 4, released: 5 };
  assertEquals(
    [
      sample(counts),
      lineSample(counts),
      lineSample({ ...counts, question: "repeated" }),
    ].map(progressText),
    [
      "3 virtual seconds, 4 lost messages, at 2 MB",
      "3 nodes, lost messages: 1 round, 4 lost messages, at 2 MB",
      "3 nodes, repeated replies: 1 round, 5 delayed messages, at 2 MB",
    ],
  );
});

Deno.test("words: each reason for no verdict has its clause", () => {
  const reasons = [
    "interrupted",
    "out-of-time",
    "too-large",
    "too-few",
    "like-data",
    "no-probe",
  ].map((reason) => unknown(reason));
  reasons.push(
    unknown("no-probe", { probeFailure: "boom" }),
    unknown("storm", { storm: { messages: 30_000 } }),
  );
  assertEquals(reasons.map(reasonText), [
    "interrupted",
    "time ran out. For a longer run, raise --max-seconds",
    "the run was ended to protect the machine, as memory, threads or files grew too fast to tell a leak from a long timeout",
    "the program sent too little to tell",
    "the growth can't be told from data",
    "in real time, Gyre can measure only programs in which a probe runs",
    "Gyre's probe failed, which is no fault of the node: boom",
    "the nodes sent 30,000 messages in one round, too many to measure",
  ]);
});

Deno.test("words: a storm shows its first types and directions", () => {
  const directions = [..."abcde"].map((dest) => ({ src: "n", dest }));
  const flows = [`${"x".repeat(40)}y`, "a\x7fb", "c", "d", "e"].map((
    type,
    i,
  ) => ({ type, share: 0.333, directions: directions.slice(i) }));
  assertEquals(stormLines({ messages: 1, loses: true, flows }), [
    "At the end, all messages between nodes were getting lost. The last ones were:",
    '  33 %  "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"  n → a, n → b, n → c, n → d and 1 other direction',
    '  33 %  "a b"                                       n → b, n → c, n → d and n → e',
    '  33 %  "c"                                         n → c, n → d and n → e',
    '  33 %  "d"                                         n → d and n → e',
  ]);
  assertEquals(stormLines({ messages: 1, loses: false, flows: [] }), [
    "At the end, the network was delivering all messages. The last ones were:",
  ]);
});

Deno.test("words: the effort lists whole seconds, the largest first", () => {
  const effort = {
    ms: { start: 500, timers: 9000, messages: 2000, reports: 3000 },
    wakeUps: 100,
    nodeSeconds: 4,
    messages: 7,
    bytes: 2e4,
  };
  assertEquals(effortLines(effort), [
    "The nodes spent their time on:",
    "  9 s  timers: each node woke up 25 times a second without input",
    "  3 s  the reports of the probes",
    "  2 s  input: the cluster passed 7 messages, with 20 kB",
    "  1 s  starting",
  ]);
  assertEquals(effortLines({ ...effort, nodeSeconds: 0 })[1], "  9 s  timers");
  assertEquals(
    effortLines({
      ...effort,
      ms: { start: 499, timers: 0, messages: 0, reports: 0 },
    }),
    [],
  );
});

Deno.test("words: a leak by size says what it grows with", () => {
  assertEquals(bySize(leak()), [
    "Leak: n1 keeps 80 bytes for each message that gets no reply.",
    "Its peers were silent for 5 virtual minutes. It got nothing new to remember,",
    "sent 900 messages, and grew from 2 MB to 9 MB: 2 MB an hour.",
    "For a run of all nodes that names the leaking line, …",
  ]);
  assertEquals(bySize(leak({ per: "request" })).slice(0, -1), [
    "Leak: n1 keeps 80 bytes for each request, although they add nothing to remember.",
    "Its peers were silent for 5 virtual minutes. It got nothing new to remember,",
    "got 50 requests, and grew from 2 MB to 9 MB: 2 MB an hour.",
    "A run without requests didn't grow like this.",
  ]);
  assertEquals(
    bySize(leak({ per: "hour" }), { unanswered: 0 }).slice(0, -1),
    [
      "Leak: n1 grows by 80 bytes an hour.",
      "Its peers were silent for 5 virtual minutes. It got nothing new to remember,",
      "sent them nothing, and grew from 2 MB to 9 MB.",
      "It grows without requests, too: look for a thread or a table entry that its timers or retries leave behind.",
    ],
  );
  assertEquals(
    bySize(
      leak({ per: undefined, resource: "threads" }),
      {},
      { probeFailure: "boom" },
    ),
    [
      "Leak: n1 has more and more threads.",
      "Its peers were silent for 5 virtual minutes. It got nothing new to remember,",
      "sent 900 messages, and grew from 3 threads to 30 threads.",
      "The run ended before it had found the cause. For a longer run, raise --max-seconds.",
      "Gyre measured only the node's size, as its own probe failed. That is no fault of the node: boom",
    ],
  );
  assertEquals(
    bySize(leak({ resource: "threads" }))[2],
    "sent 900 messages, and grew from 3 threads to 30 threads.",
  );
});

Deno.test("words: a pass by size says that only one node ran", () => {
  assertEquals(bySize(PASS).slice(0, -1), [
    "No leak: n1 stayed at 5 MB over the last 400 unanswered RPCs (less than 9 bytes each).",
    "Not checked: the other nodes, RPCs that are answered in time, late or twice, and code that needs messages of peers, as only n1 ran.",
  ]);
  assertEquals(
    bySize(PASS, { unanswered: 0, serviceCalls: 1 }).slice(0, -1),
    [
      "No leak: n1 stayed at 5 MB over the last 400 messages to clients and services (less than 9 bytes each).",
      "It sent nothing to peers in 5 virtual minutes.",
      "Not checked: the other nodes, RPCs that are answered in time, late or twice, and code that needs messages of peers, as only n1 ran; requests to services that get no reply.",
    ],
  );
});

Deno.test("words: without a verdict by size, the trend of the second half shows", () => {
  assertEquals(bySize(unknown("too-few"), { bytes: 4.5e6 }), [
    "No verdict: the program sent too little to tell.",
    "In 5 virtual minutes, n1 answered 40 of 50 requests, and asked its silent peers for 700 replies.",
    "In the second half, its memory was growing: from 4 MB to 4.5 MB.",
    "For a run of all nodes that names the leaking line, …",
  ]);
  assertEquals(
    bySize(unknown("too-few"), { bytes: 4.3e6 })[2],
    "In the second half, its memory was not growing: it stayed near 4.3 MB.",
  );
  assertEquals(
    linesOf({
      verdict: unknown("failed", { failure: "a loop", needsRealTime: true }),
      samples: [],
    }),
    ["No verdict: a loop.", "To look for leaks in real time, add --real-time."],
  );
});

Deno.test("words: a leaky library is only seen in a program without a probe", () => {
  const library = {
    cause: (call = "a call") => `${call} leaks`,
    fix: "use ours",
    calls: /Node\.(\w+)/,
  };
  assertEquals(
    bySize(leak(), {}, { library }).at(-1),
    "Seen: the program contains code that can leak, but its size doesn't show whether that code ran: a call leaks. fix.md has the details.",
  );
  const sites = [SITE, { ...SITE, calls: "Node.RPC" }].map((site) => ({
    ...site,
    withoutLoss: { objects: 0, bytes: 0 },
  }));
  const samples = [lineSample()];
  assertEquals(
    linesOf({
      verdict: leak(),
      samples,
      byLine: byLine({ question: "lost", sites }),
      library: library as never,
    }).slice(-3),
    [
      "The run had 3 nodes.",
      "Cause: RPC leaks.",
      "Fix: use ours. The code is in fix.md.",
    ],
  );
});

Deno.test("words: a leak with loss is compared with the run without it", () => {
  const lost = (changes: Partial<Leak>, site = {}, run = {}) =>
    withProbe(leak(changes), {
      question: "lost",
      sites: [{ ...SITE, withoutLoss: { objects: 2, bytes: 200 }, ...site }],
      ...run,
    });
  assertEquals(
    lost(
      {},
      {},
      {
        entries: 1234,
        isRealTime: true,
        allNodes: { nodes: 5, outcome: "confirmed" },
      },
    ),
    [
      "Leak: each RPC that gets no reply leaves 80 bytes behind, even after the network has healed.",
      "  Callback    40 objects after 150 lost RPCs",
      "The same run without loss kept 200 bytes there, which may be data, and is subtracted.",
      "The run had 3 nodes, and a run with all 5 confirmed it. A table with a limit above 1,200 entries would look the same.",
      "It ran in real time, and waited 60 s for deadlines: a longer one can look like a leak.",
      "Gyre counts the objects of each class: look for the field or collection that still refers to them.",
    ],
  );
  assertEquals(
    lost(
      { per: "request" },
      { unit: "task" },
      { allNodes: { nodes: 5, outcome: unknown("interrupted") } },
    ).slice(0, -1),
    [
      "Leak: each request with new data leaves 0.8 tasks behind, with or without loss.",
      "  Callback    40 tasks after 30 requests",
      "The same run without loss kept 2 tasks there.",
      "The run had 3 nodes. A run with all 5 could not confirm it, as interrupted.",
      "Gyre waited 60 s for deadlines: a longer one can look like a leak.",
    ],
  );
  assertEquals(
    lost(
      { per: "request", needsLoss: true, needsSilentService: true },
      { withoutLoss: { objects: 0, bytes: 0 } },
      { silencesServices: true, stuck: [SITE] },
    ).slice(0, -1),
    [
      "Leak, but only if a service doesn't answer: once a message has got lost, each further request leaves 80 bytes behind, even after the service is back.",
      "  Callback    40 objects after 30 requests",
      "The same run without loss kept nothing there.",
      "Since the loss, the nodes also wait here. A call without a timeout may hold up the others:",
      "  Callback    40 objects",
      "Maelstrom's services always answer, so this leak fails the run only with --strict.",
      "The run had 3 nodes.",
      "Gyre waited 60 s for deadlines: a longer one can look like a leak.",
    ],
  );
});

Deno.test("words: a leak without loss says whether it follows requests or time", () => {
  const first = (question: "healthy" | "outage", per: Leak["per"], last = {}) =>
    withProbe(leak({ per }), { question, sites: [SITE] }, last).slice(0, 3);
  assertEquals(
    [
      first("healthy", "hour"),
      first("healthy", "request"),
      first("outage", "message", { rpcs: 10 }),
    ],
    [[
      "Leak: in a healthy cluster without new data, the nodes grow by 80 bytes an hour.",
      "  Callback    40 objects after 8 seconds",
      "It follows time, also without requests; 10 messages between the nodes arrived meanwhile.",
    ], [
      "Leak: in a healthy cluster without new data, the nodes grow by 80 bytes for each request.",
      "  Callback    40 objects after 30 requests",
      "It follows the requests, although they add no data: it stops without them.",
    ], [
      "Leak: in a long outage without new data, the nodes grow by 80 bytes for each lost message.",
      "  Callback    40 objects after 200 lost messages",
      "It follows the length of the outage, also without requests.",
    ]],
  );
  assertEquals([
    first("healthy", "hour", { delivered: 2 })[2],
    first("healthy", undefined)[2],
  ], [
    "It follows time, also without requests.",
    "The run doesn't show whether it follows requests or time.",
  ]);
});

Deno.test("words: a leak of late or repeated replies names its proof", () => {
  assertEquals(
    withProbe(leak({ needsSilentService: true }), {
      question: "late",
      sites: [SITE],
    }).slice(0, 4),
    [
      "Leak, but only if a service answers late: each reply that arrives late leaves 80 bytes behind.",
      "  Callback    40 objects after 70 late replies",
      "Late replies cause it: this memory didn't grow like that when the replies came in time, or never.",
      "In the challenges, services answer promptly and once, so this leak fails the run only with --strict.",
    ],
  );
  assertEquals(
    withProbe(leak(), { question: "repeated", sites: [SITE] }).slice(0, 3),
    [
      "Leak: each reply that arrives a second time leaves 80 bytes behind.",
      "  Callback    40 objects after 70 repeated replies",
      "Repeated replies cause it: this memory didn't grow like that when each reply came once.",
    ],
  );
});

Deno.test("words: lingering memory is a leak only if the workload limits its time", () => {
  const lingering = { sites: [SITE] as const, stayMs: 345_000 };
  assertEquals(
    withProbe(
      leak(),
      { question: "lost", sites: [SITE], lingering },
      {},
      { maxCallbackLifetimeMs: 3000 },
    ),
    [
      "Leak: the memory of an RPC that gets no reply stays for about 350 s, but in this workload it must be gone after 3 s.",
      "  Callback    40 objects",
    ],
  );
  assertEquals(
    withProbe(PASS, {
      lingering: { ...lingering, sites: [{ ...SITE, objects: 0 }] },
    }).slice(0, 2),
    [
      "No leak: memory stops growing, but that of a lost message stays for about 300 s.",
      "  Callback    4,000 bytes",
    ],
  );
});

Deno.test("words: a pass lists what it has tried, and what it has not", () => {
  const services = { verdict: PASS, lost: 6, lateReplies: { count: 2 } };
  const run = {
    data: [SITE, { ...SITE, name: "B" }, { ...SITE, name: "C" }],
    lateReplies: { count: 9 },
    withSilentServices: services,
    allNodes: { nodes: 5 },
    leakedWith: 3,
    isRealTime: true,
  };
  assertEquals(
    withProbe(PASS, run, { rpcs: 100 }, { maxCallbackLifetimeMs: 3000 }),
    [
      "No leak: 400 lost messages caused no lasting growth (less than 9 bytes each, or 9 for each of their 100 RPCs). Without new data, nothing kept growing in 3 nodes, with or without an outage.",
      "6 requests to a service that didn't answer caused no lasting growth.",
      "Replies that came late or twice caused no lasting growth (11 tried).",
      "With and without loss, the nodes kept 12 kB for 30 requests with new data. Gyre takes that for data, so make sure that you need it:",
      "  Callback    40 objects",
      "  B           40 objects",
      "Not checked: a single peer that stays down; memory that grows with new data, also for RPCs that pass it on and are answered; replies that miss a timeout of more than 6 s; all 5 nodes (--node-count 5 runs them); whether callbacks are gone after 3 s.",
      "With only 3 nodes, memory did keep growing: --node-count 3 shows where.",
      "It ran in real time, and waited 9 s for deadlines, as nothing was left after that.",
    ],
  );
  const unchecked = (run: Partial<ByLine>) =>
    withProbe(PASS, run).at(-1)!.split("; ").slice(2);
  const failed = { count: 4, unchecked: unknown("interrupted") };
  assertEquals(
    [
      unchecked({
        lateReplies: { count: 0 },
        withSilentServices: { verdict: PASS, lost: 0, lateReplies: failed },
      }),
      unchecked({
        lateReplies: failed,
        withSilentServices: { verdict: unknown("too-few"), lost: 1 },
      }),
      unchecked({ lateReplies: { count: 1 } }),
    ],
    [[
      "requests to services that get no reply (the nodes sent none in that run)",
      "late or repeated replies of peers (none of their messages had an 'in_reply_to')",
      "late or repeated replies of services (in that run, interrupted).",
    ], [
      "requests to services that get no reply (in that run, the program sent too little to tell)",
      "late or repeated replies of peers (in that run, interrupted)",
      "late or repeated replies of services (they come after that run).",
    ], [
      "replies that are only seconds late, or miss a timeout of more than 65 s.",
    ]],
  );
  assertEquals(
    withProbe(PASS, {
      withSilentServices: {
        ...services,
        lingering: { sites: [SITE], stayMs: 2e5 },
      },
    }).slice(0, 3),
    [
      "No leak: 400 lost messages caused no lasting growth (less than 9 bytes each). Without new data, nothing kept growing in 3 nodes, with or without an outage.",
      "If a service doesn't answer, the memory of that request stays for about 200 s:",
      "  Callback    40 objects",
    ],
  );
  const withoutLoss = (cleared: ByLine["cleared"]) =>
    linesOf({
      verdict: PASS,
      samples: [],
      byLine: byLine({ cleared, lateReplies: { count: 0 } }),
    });
  assertEquals([
    withoutLoss(["healthy"]),
    withoutLoss(["healthy", "lost", "outage"])[1],
  ], [
    [
      "No leak: nothing kept growing in 3 nodes during 400 requests.",
      "Not checked: lost messages between nodes (there is only one node); memory that grows with new data, also for RPCs that pass it on and are answered.",
    ],
    "Not checked: lost messages between nodes (the nodes sent each other nothing); memory that grows with new data, also for RPCs that pass it on and are answered.",
  ]);
});

Deno.test("words: without a verdict, the partial findings are no proof", () => {
  assertEquals(
    withProbe(unknown("like-data"), { question: "lost", sites: [SITE] }).slice(
      1,
    ),
    [
      "With loss, this memory grew more than without, and other memory less. It is a leak, or data that has arrived in another way:",
      "  Callback    40 objects after 150 lost RPCs",
      "The run had 3 nodes.",
    ],
  );
  assertEquals(
    withProbe(unknown("too-few"), {
      question: "lost",
      cleared: ["healthy", "outage"],
    }).slice(1),
    [
      "In 3 rounds with lost messages, the nodes lost only 200 messages. A pass needs 300.",
      "Nothing kept growing with a healthy cluster and a long outage.",
      "The run had 3 nodes.",
    ],
  );
  assertEquals(
    withProbe(
      unknown("out-of-time"),
      { question: "lost" },
      { unanswered: 900, rpcs: 30 },
    ).filter((line) => line.includes("A pass")),
    ["In 3 rounds with lost messages, the nodes lost only 20 RPCs. A pass needs 100."],
  );
  assertEquals(
    withProbe(unknown("interrupted"), {
      question: "outage",
      sites: [SITE],
      lateReplies: { count: 1, hasGrown: true },
    }).slice(1),
    [
      "Memory grew when replies came late or twice, but that is no proof yet.",
      "With a long outage, memory was growing, but that is no proof yet:",
      "  Callback    40 objects after 8 seconds",
      "The run had 3 nodes.",
    ],
  );
  assertEquals(
    linesOf({
      verdict: unknown("too-few"),
      samples: [lineSample({ question: "healthy", requests: 9, replies: 2 })],
      byLine: byLine(),
    }).slice(1),
    [
      "A healthy cluster answered only 2 of 9 requests.",
      "The run had 3 nodes.",
    ],
  );
  assertEquals(
    [
      withProbe(unknown("no-probe"), {}).slice(1),
      withProbe(unknown("no-probe", { probeFailure: "boom" }), {}).slice(1),
    ],
    [["To get one, …"], []],
  );
});
