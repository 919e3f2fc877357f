/** The sentence above the network, and the lessons. */
import { assert, assertEquals } from "@std/assert";
import { h } from "preact";
import type { Intervention } from "../../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import type { RaftSituation } from "../../../playground/page/raft_demo.ts";
import type { Notice } from "../../../playground/page/model.ts";
import { createRun, RAFT_DEMO } from "../../../playground/runs.ts";
import {
  cutsBetween,
  sampleBroken,
  sampleFrame,
  sampleNodes,
} from "../sample_frames.ts";
import {
  files,
  lessons,
  model,
  OWN,
  raftDemo,
  run,
} from "../state/fake_page.ts";
import { RenderedPage } from "./rendered_page.ts";

// `rendered_page.ts` has loaded this module with the globals that it needs.
const { RaftStory } = await import("../../../playground/views/raft_story.tsx");
const { Story } = await import("../../../playground/views/story.tsx");

const LEADER = { role: "leader", term: 2 };
const FOLLOWER = { role: "follower", term: 2 };
const DOWN = { state: "down" } as const;
const ELECTED = [
  { node: "n0", term: 1, atMs: 10 },
  { node: "n1", term: 2, atMs: 300 },
];
const CUT_OFF = cutsBetween("n0", "n1", "n2");
const CRASH = { kind: "crash", node: "n0", atMs: 100 } as const;
const PARTITION = {
  kind: "partition",
  groups: [["n0"], ["n1", "n2"]],
  atMs: 100,
} as const;
const HEAL = {
  kind: "partition",
  groups: [["n0", "n1", "n2"]],
  atMs: 400,
} as const;
const WRITE = {
  kind: "ask",
  client: "c4",
  node: "n0",
  operation: { f: "write", key: 0, value: 1 },
  atMs: 101,
} as const;

/** Opens the first run at 500 ms, after some changes. */
function openRaft(interventions: Intervention[], frame: object, panels = {}) {
  const linked = {
    ...RAFT_DEMO,
    options: { ...RAFT_DEMO.options, interventions },
  };
  return RenderedPage.open({
    run: linked,
    atMs: 500,
    frame: { elected: ELECTED, ...frame },
    panels,
  });
}

/** Returns the story of each frame in turn. */
async function tell(
  page: RenderedPage,
  ...frames: object[]
): Promise<string[]> {
  const stories = [page.text(".story")];
  for (const frame of frames) {
    await page.show(frame);
    stories.push(page.text(".story"));
  }
  return stories;
}

Deno.test("story: the first run asks to crash the leader", async () => {
  await using page = await openRaft([], { elected: [] });
  const nodes = sampleNodes({ role: "leader", term: 1 }, {}, {});
  assertEquals(await tell(page, { nodes, elected: ELECTED.slice(0, 1) }), [
    "Five nodes elect a leader.",
    "Five simulated servers, or nodes, keep a client’s data. n0 leads them. [Crash the leader.]",
  ]);
  await page.click("Crash the leader.");
  assertEquals(
    [page.takeActions(), model.playing.value],
    [[{
      kind: "crash",
      node: "n0",
    }], true],
  );
  await page.show({ nowMs: 50 });
  assertEquals(
    page.text(".story"),
    "Five simulated servers, or nodes, keep a client’s data. n0 leads them. Your earlier changes will be repeated. [Remove them]",
  );
  await page.click("Remove them");
  assertEquals(model.interventions.value, []);
});

Deno.test("story: follows an election after a crash", async () => {
  await using page = await openRaft([CRASH], {
    nodes: sampleNodes(DOWN, {}, {}),
    elected: ELECTED.slice(0, 1),
  });
  const [trial, candidate] = [
    { role: "pre-candidate", term: 1 },
    { role: "candidate", term: 2 },
  ];
  assertEquals(
    await tell(
      page,
      { nodes: sampleNodes(DOWN, trial, {}) },
      { nodes: sampleNodes(DOWN, trial, trial) },
      { nodes: sampleNodes(DOWN, candidate, {}) },
      { nodes: sampleNodes(DOWN, candidate, candidate) },
      { nodes: sampleNodes({ state: "starting" }, {}, {}) },
      { nodes: sampleNodes(DOWN, LEADER, FOLLOWER), elected: ELECTED },
    ),
    [
      "n0 is down. The orange rings run out. Whose is the first to end? [Play]",
      "n1 asks whether the others would vote for it. [Play]",
      "n1 and n2 ask whether the others would vote for them. [Play]",
      "n1 asks the others for their votes. A leader needs two. [Play]",
      "n1 and n2 ask the others for their votes. A leader needs two. If the votes are split, they try again. [Play]",
      "n0 starts, which takes a moment. Until then, it answers nobody. [Play]",
      "n1 got two of three votes, enough to lead in term 2. [Restart n0], [take the first lesson] or [write your own node].",
    ],
  );
  await page.click("Restart n0");
  assertEquals(page.takeActions(), [{ kind: "restart", node: "n0" }]);
});

Deno.test("story: without a majority, it offers the way back", async () => {
  const changes = [
    CRASH,
    { kind: "pause", node: "n1", atMs: 101 },
    { kind: "crash", node: "n2", atMs: 900 },
  ] as const;
  await using page = await openRaft([...changes], {
    nodes: sampleNodes(DOWN, { state: "paused" }, {}),
    elected: ELECTED.slice(0, 1),
  });
  assertEquals(
    page.text(".story"),
    "A leader needs two votes, and too few nodes can vote. [Bring back n0 and n1] | Your next change follows at 900 ms: crash n2",
  );
  await page.click("Bring back n0 and n1");
  assertEquals(page.takeActions(), [
    { kind: "restart", node: "n0" },
    { kind: "resume", node: "n1" },
  ]);
  await page.click("Pause");
  assertEquals(
    (await tell(page, {
      nodes: sampleNodes({}, {}, {}),
      cuts: [...CUT_OFF, ...cutsBetween("n1", "n2")],
    })).at(-1),
    "A leader needs two votes, and no group has enough nodes that can vote. [Connect all nodes] | Your next change follows at 500 ms: resume n1",
  );
  await page.click("Connect all nodes");
  assertEquals(page.takeActions(), [{
    kind: "partition",
    groups: [["n0", "n1", "n2"]],
  }]);
});

Deno.test("story: a leader that is cut off can be sent a write", async () => {
  const old = { role: "leader", term: 1 };
  await using page = await openRaft([PARTITION], {
    nodes: sampleNodes(old, {}, {}),
    cuts: CUT_OFF,
    elected: ELECTED.slice(0, 1),
    clients: ["c1"],
  });
  const replica = {
    votedFor: "n0",
    lastIndex: 2,
    commitIndex: 1,
  };
  assertEquals(
    await tell(
      page,
      {
        nodes: sampleNodes(
          { role: "follower", term: 1, replica },
          LEADER,
          FOLLOWER,
        ),
        elected: ELECTED,
      },
      { nodes: sampleNodes(old, LEADER, FOLLOWER) },
    ),
    [
      "The leader is cut off. The orange rings run out. Whose is the first to end? [Play]",
      "n1 got two of three votes, enough to lead in term 2. n0 has stopped leading, as most nodes didn’t answer. [What if n0 had got another write?] (That rewinds the run.) Or: [Connect all nodes]",
      "n1 got two of three votes, enough to lead in term 2. n0 still believes that it leads. [What if n0 had got a write?] (That rewinds the run.) Or: [Connect all nodes]",
    ],
  );
  await page.click("What if n0 had got a write?");
  assertEquals(
    [page.takeCalls(), model.tab.value],
    [[
      ["seek", { atMs: 101 }],
      ["intervene", {
        kind: "ask",
        client: "c2",
        node: "n0",
        operation: { f: "write", key: 0, value: 1001 },
      }],
    ], "logs"],
  );
  await page.click("Pause");
  assertEquals(
    await tell(page, {
      nodes: sampleNodes(old, {}, {}),
      elected: ELECTED.slice(0, 1),
    }),
    [
      "n1 got two of three votes, enough to lead in term 2. n0 still believes that it leads. Most nodes haven’t got the write of c2, so it isn’t committed. [Connect all nodes]",
      "A client, c2, sends n0 a write. But n0 can’t reach most nodes. [Play]",
    ],
  );
});

Deno.test("story: after a partition, it says what has become of the old leader and its write", async () => {
  await using page = await openRaft([PARTITION, WRITE, HEAL], {
    nodes: sampleNodes({ role: "leader", term: 1 }, LEADER, FOLLOWER),
  });
  assertEquals(
    await tell(
      page,
      { nodes: sampleNodes(FOLLOWER, LEADER, FOLLOWER) },
      { nowMs: 2400 },
    ),
    [
      "n0 still believes that it leads, until any message tells it of term 2, in which n1 leads. [Play]",
      "n1 leads now, and its log replaces what differs in the others’. [Play]",
      "n1 leads, and has brought the others up to date. [Take the first lesson]",
    ],
  );
  const stories = [];
  for (
    const [isPassedOn, outcome] of [
      [true, "answered"],
      [true, "unanswered"],
      [false, "unanswered"],
      [false, "answered"],
    ]
  ) {
    await page.show(
      {},
      {
        asked: [{
          client: "c4",
          node: "n0",
          f: "write",
          isPassedOn,
          outcome,
        }] as never,
      },
    );
    stories.push(page.text(".story"));
  }
  assertEquals(stories, [
    "Gyre retries requests: n0 has passed the write of c4 on to n1. So it happens after all. [Take the first lesson]",
    "Gyre retries requests: n0 has passed the write of c4 on to n1. So it happens after all: no answer doesn’t mean no. [Take the first lesson]",
    "The write of c4 was never committed, and is lost. [Take the first lesson]",
    "n1 leads, and has brought the others up to date. [Take the first lesson]",
  ]);
});

Deno.test("story: a leader that keeps its majority stays", async () => {
  const first = { role: "leader", term: 1 };
  await using page = await openRaft([{
    kind: "slow",
    node: "n2",
    messageMs: 5,
    atMs: 100,
  }], {
    nodes: sampleNodes(first, {}, { state: "slow" }),
    elected: ELECTED.slice(0, 1),
  });
  const stories = await tell(page);
  for (
    const [change, frame] of [
      [
        { kind: "clock", node: "n2", rate: 2 },
        { nodes: sampleNodes(first, {}, { rate: 2 }) },
      ],
      [{ kind: "restart", node: "n2" }, { nodes: sampleNodes(first, {}, {}) }],
      [
        { kind: "partition", groups: [["n2"]] },
        {
          nodes: sampleNodes(first, {}, { role: "candidate", term: 5 }),
          cuts: cutsBetween("n2", "n0", "n1"),
        },
      ],
      [HEAL, { cuts: [] }],
    ] as const
  ) {
    model.interventions.value = [{ ...change, atMs: 100 }];
    stories.push((await tell(page, frame))[1]!);
  }
  assertEquals(stories, [
    "n2 is slow. n0 still reaches most nodes, so it stays the leader. [Speed up n2] or [crash the leader]",
    "The clock of n2 is fast, so its ring runs out first once the leader is silent. [Crash n0]",
    "n2 has read its data from its disk, and follows n0, which sends it what it has missed. [Crash the leader.]",
    "n0 still leads most nodes. n2 can’t hear it, and starts one election after another, each in a new term. [Connect all nodes]",
    "Five simulated servers, or nodes, keep a client’s data. n0 leads them. [Crash the leader.]",
  ]);
});

/** Returns the commentary on a situation at 500 ms, in a cluster of some size. */
async function comment(
  page: RenderedPage,
  situation: RaftSituation,
  size = 3,
): Promise<string> {
  const frame = sampleFrame({
    nowMs: 500,
    nodes: sampleNodes(...Array(size).fill({})),
  });
  await page.render(() => h(RaftStory, { situation, frame }));
  return page.text("#app");
}

Deno.test("story: each situation of a Raft cluster has its sentence and its offer", async () => {
  await using page = await RenderedPage.open({ view: () => null });
  const election = {
    step: "election",
    candidates: [],
    preCandidates: [],
  } as const;
  const majority = { step: "majority", leader: "n0", lost: undefined } as const;
  const elected = { step: "elected", leader: "n0", term: 2 } as const;
  const rest =
    "That node wins if it has missed no entries that most nodes have. If not, another one does. [Play]";
  const lostMemory =
    "can vote, and a leader needs two votes. The others have lost their memory, as they keep nothing on disk. [Undo the last crash]";
  const expected: [RaftSituation, string][] = [
    [
      { step: "deposed", leader: "n0", hasHeard: true },
      `A node has come back with a later term, so n0 has stopped leading. ${rest}`,
    ],
    [
      { step: "deposed", leader: "n0", hasHeard: false },
      `A node has come back with a later term, so n0 will stop leading. ${rest}`,
    ],
    [{ step: "too few", left: 0 }, `No node ${lostMemory}`],
    [{ step: "too few", left: 1 }, `Only 1 node ${lostMemory}`],
    [
      { step: "cut" },
      "A leader needs two votes. With these lines cut, no node gets them. [Connect all nodes]",
    ],
    [
      majority,
      "n0 still reaches most nodes, so it stays the leader. [Connect all nodes]",
    ],
    [
      { ...majority, ahead: ["n1", "n2"] },
      "n0 still leads most nodes. n1 and n2 can’t hear it, and start one election after another, each in a new term. [Connect all nodes]",
    ],
    [
      { ...election, lost: undefined },
      "Nobody leads. The orange rings run out. Whose is the first to end? [Play]",
    ],
    [
      { ...election, lost: { node: "n0", how: "slow" } },
      "n0 is slow, so its messages come late. If an orange ring runs out before one arrives, there is an election. [Play]",
    ],
    [
      { ...elected, lost: undefined },
      "n0 got two of three votes, enough to lead in term 2. [Take the first lesson]",
    ],
    [
      { ...elected, lost: { node: "n1", how: "cut off" } },
      "n0 got two of three votes, enough to lead in term 2. n1 has stopped leading, as most nodes didn’t answer. [Connect all nodes]",
    ],
    [
      { step: "restarted", leader: "n0", node: "n1" },
      "n1 keeps nothing on disk, so it has lost its memory. It joins as a follower, and gets the data from n0. [Take the first lesson]",
    ],
  ];
  model.recipe.value = { workload: "lin-kv", options: { seed: 1 } };
  for (const [situation, text] of expected) {
    assertEquals(await comment(page, situation), text);
  }
});

Deno.test("story: numbers of votes are words up to seven", async () => {
  await using page = await RenderedPage.open({ view: () => null });
  const votes = [];
  for (const size of [1, 6, 8, 10, 12, 14]) {
    votes.push(
      /needs (.*?)\./.exec(await comment(page, { step: "cut" }, size))?.[1],
    );
  }
  assertEquals(votes, [
    "one vote",
    "four votes",
    "five votes",
    "six votes",
    "seven votes",
    "8 votes",
  ]);
});

Deno.test("story: a stranded write is mentioned only if it was the last change, and to that node", async () => {
  await using page = await RenderedPage.open({ view: () => null });
  const lost = { node: "n0", how: "cut off" } as const;
  const mentionsWrite = async (...changes: Intervention[]) => {
    model.interventions.value = changes;
    return (await comment(page, {
      step: "elected",
      leader: "n1",
      term: 2,
      lost,
    }))
      .includes(
        "n0 has stopped leading. Most nodes haven’t got the write of c4",
      );
  };
  assertEquals(
    [
      await mentionsWrite(PARTITION, WRITE),
      await mentionsWrite(WRITE, PARTITION),
      await mentionsWrite({ ...WRITE, node: "n1" }),
      await mentionsWrite({ ...WRITE, operation: { f: "read" } }),
    ],
    [true, false, false, false],
  );
});

Deno.test("story: while nodes catch up, a write isn't called lost yet, and a leader that has stayed says so", async () => {
  const asked = [{
    client: "c4",
    node: "n0",
    f: "write",
    outcome: "unanswered",
  }] as never;
  await using page = await RenderedPage.open({
    view: () => null,
    panels: { asked },
  });
  model.interventions.value = [HEAL];
  const healed = {
    step: "healed",
    leader: "n1",
    term: 2,
    old: undefined,
  } as const;
  assertEquals([
    await comment(page, { ...healed, isNew: true }),
    await comment(page, { ...healed, isNew: false }),
  ], [
    "n1 leads now, and its log replaces what differs in the others’. [Play]",
    "n1 still leads, and sends the others what they have missed. [Play]",
  ]);
});

Deno.test("story: writing one's own node ends the exercise, and opens the simplest workload", async () => {
  await using page = await RenderedPage.open({ view: () => null });
  files.openFile(files.fileFor("kafka"));
  await comment(page, {
    step: "elected",
    leader: "n1",
    term: 2,
    lost: { node: "n0", how: "down" },
  });
  await page.click("write your own node");
  assertEquals(
    [raftDemo.closedFor.value, files.file.value.id, model.tab.value],
    [model.recipe.value, "own echo", "code"],
  );
});

Deno.test("story: a lesson has no prompt, unless its cluster is stuck", async () => {
  await using page = await openRaft([CRASH], {
    nodes: sampleNodes(DOWN, {}, {}),
  });
  model.lesson.value = LESSONS[0];
  await page.update();
  assertEquals(
    [page.text(".story"), page.attributes(".story", "class")],
    ["", [
      "story ",
    ]],
  );
  await page.show({ nodes: sampleNodes(DOWN, DOWN, {}) });
  assertEquals(
    [page.text(".story"), page.attributes(".story", "class")],
    [
      "A leader needs two votes, and too few nodes can vote. [Restart n0 and n1]",
      ["story plain"],
    ],
  );
});

Deno.test("story: other runs get a hint that fits them", async () => {
  const linked = createRun("broadcast");
  await using page = await RenderedPage.open({
    run: { ...linked, options: { ...linked.options, faults: ["loss"] } },
  });
  const stories = await tell(page, {
    nodes: sampleNodes({}, { state: "joining" }, {}),
  });
  model.interventions.value = [CRASH, { ...CRASH, atMs: 20_000 }];
  stories.push(
    ...(await tell(
      page,
      { nodes: sampleNodes(DOWN, {}, {}) },
      { nowMs: 12_100 },
    )).slice(1),
  );
  await run.begin(OWN);
  page.media.add("(pointer: coarse)");
  stories.push(...(await tell(page, {})).slice(1));
  await run.begin(LESSONS[2]!.run);
  stories.push(...(await tell(page, {})).slice(1));
  model.busy.value = true;
  await page.update();
  stories.push(page.text(".story"));
  model.soughtMs.value = 7;
  await page.update();
  assertEquals(
    [...stories, page.text(".story")],
    [
      "Random faults will come later. At a higher speed, you see them sooner. [Take the first lesson]",
      "n1 keeps nothing on disk, so it has lost its memory, and joins the others as a new member. [Take the first lesson]",
      "These nodes send all news through n0. Those that can’t reach it need ten seconds or more until another node replaces it.",
      "1 more change will follow as the run goes on. [Take the first lesson]",
      "Tap a node, a line or a message to change something. [Run to the end]",
      "This run belongs to a lesson. [Open lesson 3] · To the start page",
      "Loading…",
      "Going to 7 ms…",
    ],
  );
});

Deno.test("story: a notice has its links, and after an easy pass it offers partitions", async () => {
  await using page = await RenderedPage.open({
    run: OWN,
    panels: { remark: "Nothing failed." },
  });
  const show = async (notice: typeof model.notice.value) => {
    model.notice.value = notice;
    await page.update();
    return [
      page.text(".story"),
      page.find(".story").className,
      page.find(".story").role,
    ];
  };
  assertEquals(
    await show({
      tone: "bad",
      text: "Wrong.",
      violation: 3,
      details: [
        "At ",
        { atMs: 40, text: "40 ms" },
        { lesson: "leak" },
      ] as never,
    }),
    ["[Wrong.] | At [40 ms][lesson 2][✕]", "story bad", "alert"],
  );
  await page.click("40 ms", ".story");
  assertEquals(
    [model.frame.value?.nowMs, model.notice.value?.text],
    [40, "Wrong."],
  );
  await page.click("Close the message");
  assertEquals(model.notice.value, undefined);
  assertEquals(
    await show({ tone: "good", text: "Passed.", ended: true }),
    [
      "Passed. | Nothing failed.[Try it with partitions][Continue the run][✕]",
      "story good",
      "status",
    ],
  );
  await page.click("Try it with partitions");
  assertEquals(page.takeLoaded().options.faults, ["partition"]);
  assertEquals(
    (await show({ tone: "good", text: "Passed.", ended: true }))[0],
    "Passed. | Nothing failed.[Continue the run][✕]",
  );
});

/** Opens a lesson whose controls crash n0, and then restart it. */
async function openLesson() {
  const page = await RenderedPage.open();
  const isDown = ({ nodes }: { nodes: readonly { state: string }[] }) =>
    nodes[0]!.state === "down";
  model.lesson.value = {
    ...LESSONS[0]!,
    idea: "An idea.",
    answer: "Because.",
    question: { text: "Why?", answers: ["One", "Two"], right: 1 },
    task: [
      {
        text: "Crash it",
        act: (frame) =>
          frame.nowMs >= 200 && !isDown(frame)
            ? { kind: "crash", node: "n0" }
            : undefined,
      },
      ", then ",
      {
        text: "restart it",
        pauses: true,
        act: (frame) =>
          isDown(frame) ? { kind: "restart", node: "n0" } : undefined,
      },
      ".",
    ],
  };
  await page.update();
  return page;
}

Deno.test("lesson: a control waits until it is possible, and the next one follows it", async () => {
  await using page = await openLesson();
  assertEquals(page.lines(".task, .answer"), []);
  await page.click("One");
  const task = () => [
    page.text(".task, .lesson > button"),
    page.attributes(".task .do", "class").join(),
    page.takeActions(),
    model.playing.value,
  ];
  assertEquals(task(), [
    "Find out: [Crash it], then (restart it).",
    "do ready,do ready",
    [],
    false,
  ]);
  await page.click("Crash it");
  assertEquals(task(), [
    "Find out: [Crash it], then (restart it).",
    "do waits,do ready",
    [],
    true,
  ]);
  await page.show({ nowMs: 200 });
  await page.show({ nodes: sampleNodes(DOWN) });
  assertEquals(model.interventions.value, [{
    kind: "crash",
    node: "n0",
    atMs: 200,
  }]);
  assertEquals(task(), [
    "Find out: [Crash it], then [restart it]. [Play]",
    "do done,do ready",
    [],
    false,
  ]);
  await page.click("restart it");
  assertEquals(task(), [
    "Find out: [Crash it], then [restart it]. [Play]",
    "do done,do done",
    [{ kind: "restart", node: "n0" }],
    false,
  ]);
});

Deno.test("lesson: the answer judges the guess, and leads on", async () => {
  await using page = await openLesson();
  await page.click("One");
  lessons.doneMs.value = 0;
  await page.update();
  assertEquals(
    [
      page.lines(".guess, .task, .answer"),
      page.attributes(".guess button", "class"),
    ],
    [
      [
        "Why?(One)(Two)",
        "✓ (Crash it), then (restart it).",
        "No. The answer: Two. Because.",
        "[Next lesson]",
      ],
      ["wrong", "right"],
    ],
  );
  lessons.guess.value = 1;
  await page.update();
  assertEquals(
    [page.text(".answer b"), page.attributes(".guess button", "class")],
    ["You were right.", ["", "right"]],
  );
  await lessons.beginLesson(LESSONS.find(({ better }) => better)!);
  lessons.doneMs.value = 0;
  await page.update();
  assertEquals(
    [page.text(".answer .row"), page.text(".lesson header")],
    ["[Watch again][Show better code][Next lesson]", "Lesson 3 of 12[Close]"],
  );
  await page.click("Show better code");
  assertEquals(
    [page.text(".story"), model.tab.value],
    ["The green code is new. Press “Run” to see what it changes.[✕]", "code"],
  );
  await page.click("Run");
  assertEquals([
    page.text(".story"),
    page.text(".answer .row"),
    lessons.isRepeating.value,
  ], [
    "The same again, with better code.[✕]",
    "[Watch again][Next lesson]",
    true,
  ]);
  await lessons.beginLesson(LESSONS.at(-1)!);
  lessons.doneMs.value = 0;
  await page.update();
  await page.click("Write my node");
  assertEquals(
    [page.takeLoaded().workload, model.lesson.value, model.tab.value],
    ["echo", undefined, "code"],
  );
});

Deno.test("story: only Gyre's nodes have a hub, and only three or more can lose it", async () => {
  await using page = await RenderedPage.open({ view: Story });
  const mentionsHub = async (linked: LinkedRun, frame: object) => {
    page.frame = { nodes: sampleNodes(DOWN, {}, {}), ...frame };
    const options = { ...linked.options, interventions: [CRASH] };
    await run.begin({ ...linked, options }, { atMs: 200 });
    await page.update();
    return page.text(".story").includes("through n0");
  };
  for (const workload of ["broadcast", "g-set", "g-counter", "pn-counter"]) {
    assert(await mentionsHub(createRun(workload), {}), workload);
  }
  const set = createRun("g-set");
  const allUp = sampleNodes({}, {}, {});
  assert(await mentionsHub(set, { nodes: allUp, cuts: CUT_OFF }));
  assertEquals(
    [
      await mentionsHub(set, { nodes: allUp }),
      await mentionsHub(set, { nodes: sampleNodes(DOWN, {}) }),
      await mentionsHub(set, { nowMs: 99 }),
      await mentionsHub({ ...set, source: OWN.source! }, {}),
      await mentionsHub(createRun("echo"), {}),
    ],
    [false, false, false, false, false],
  );
});

Deno.test("story: it suggests the first lesson that isn't done, until all are", async () => {
  await using page = await RenderedPage.open({ view: Story });
  lessons.lessonsDone.value = new Set(LESSONS.map(({ id }) => id));
  await page.update();
  assertEquals(
    page.text(".story"),
    "Click a node, a line or a message to change something.",
  );
  lessons.lessonsDone.value = new Set([LESSONS[0]!.id]);
  await page.update();
  await page.click("Take lesson 2");
  assertEquals(
    [model.lesson.value?.id, page.text(".story")],
    [LESSONS[1]!.id, ""],
  );
});

Deno.test("story: the run of a completed lesson leads to another lesson, and back to the user's node", async () => {
  await using page = await RenderedPage.open({
    view: Story,
    run: LESSONS[2]!.run,
  });
  files.edit("// mine");
  files.openFile(files.fileFor("kafka"));
  lessons.lessonsDone.value = new Set([LESSONS[2]!.id]);
  await page.update();
  assertEquals(
    page.text(".story"),
    "Click a node, a line or a message to change something. [Take the first lesson] · [Back to your node]",
  );
  await page.click("Back to your node");
  assertEquals([files.file.value.code, model.tab.value], ["// mine", "code"]);
});

Deno.test("story: a run can be sent to its end, unless it is on its way there or has arrived", async () => {
  await using page = await RenderedPage.open({ view: Story, run: OWN });
  await page.click("Run to the end");
  assertEquals([model.speed.value, page.lines(".do")], [Infinity, []]);
  await page.show({ ended: true });
  model.notice.value = undefined;
  await page.update();
  assertEquals([model.speed.value < Infinity, page.lines(".do")], [true, []]);
});

Deno.test("story: a notice leads to its cause, to a message and to a lesson", async () => {
  await using page = await RenderedPage.open({ view: Story });
  const details = ["See ", { m: 4, text: "this" }, { lesson: "leak" }];
  model.violations.value = [sampleBroken(50, { details })];
  model.notice.value = model.violationNotice(model.violations.value[0]!);
  await page.update();
  assertEquals(page.attributes("small", "title"), ["See thislesson 2"]);
  await page.click("Wrong at 50");
  assertEquals(model.selected.value, { kind: "message", m: 9 });
  await page.click("this");
  assertEquals(model.selected.value, { kind: "message", m: 4 });
  await page.click("lesson 2");
  assertEquals(model.lesson.value?.id, "leak");
});

Deno.test("story: partitions are offered only after several of the user's nodes have passed undisturbed", async () => {
  await using page = await RenderedPage.open({
    view: Story,
    panels: { remark: "Fine." },
  });
  const PASSED = { tone: "good", text: "Over.", ended: true } as const;
  const storyAfter = async (linked: LinkedRun, notice: Notice = PASSED) => {
    await run.begin(linked);
    await page.update();
    model.notice.value = notice;
    await page.update();
    return page.text(".story");
  };
  const ownWith = (options: object) => ({
    ...OWN,
    options: { ...OWN.options, ...options },
  });
  for (
    const linked of [
      createRun("echo"),
      LESSONS[1]!.run,
      ownWith({ nodes: 1 }),
      ownWith({ interventions: [CRASH] }),
    ]
  ) {
    assertEquals(
      await storyAfter(linked),
      "Over. | Fine.[Continue the run][✕]",
    );
  }
  assertEquals(
    await storyAfter(OWN, { ...PASSED, tone: "bad" }),
    "Over.[Continue the run][✕]",
  );
  assertEquals(await storyAfter(OWN, { ...PASSED, ended: false }), "Over.[✕]");
  await storyAfter(OWN);
  const { length } = page.history;
  await page.click("Try it with partitions");
  assertEquals(
    [page.history.length, model.speed.value],
    [length + 1, Infinity],
  );
});

Deno.test("lesson: it takes the focus, scrolls to each new part, and can be closed", async () => {
  await using page = await openLesson();
  assert(document.activeElement === page.find(".lesson"));
  assertEquals(
    [page.scrolledTo.length, page.attributes(".idea", "class")],
    [0, ["idea"]],
  );
  await page.click("Two");
  assertEquals(page.lines(".guess [aria-pressed=true]"), ["[Two]"]);
  lessons.doneMs.value = 0;
  await page.update();
  assertEquals(page.scrolledTo.map(({ className }) => className), [
    "task",
    "answer",
  ]);
  assertEquals(page.attributes(".idea", "class"), ["idea soft"]);
  await page.click("Close", ".lesson");
  assertEquals(page.lines(".lesson"), []);
});

Deno.test("lesson: the second click of a double click neither guesses, nor acts, nor selects text", async () => {
  await using page = await openLesson();
  const prevented: number[] = [];
  for (const detail of [1, 2]) {
    const preventDefault = () => prevented.push(detail);
    await page.fire(".lesson", "mousedown", { detail, preventDefault });
  }
  await page.fire(".guess button", "click", { detail: 2 });
  assertEquals([prevented, lessons.guess.value], [[2], undefined]);
  await page.click("One");
  await page.fire(".task button", "click", { detail: 2 });
  assertEquals(model.playing.value, false);
});

Deno.test("lesson: Play gives way to an awaited control, once that is possible", async () => {
  await using page = await openLesson();
  const act = ({ nowMs }: { nowMs: number }) =>
    nowMs >= 200 ? CRASH : undefined;
  model.lesson.value = {
    ...model.lesson.value!,
    task: [{ text: "Crash it", act, isAwaited: true, pauses: true }],
  };
  await page.click("One");
  assertEquals(page.lines(".lesson > button"), ["[Play]"]);
  await page.show({ nowMs: 200 });
  assertEquals(page.lines(".lesson > button"), []);
});

Deno.test("lesson: without a guess, the answer judges nothing, and only the last lesson invites to a project", async () => {
  await using page = await openLesson();
  lessons.doneMs.value = 0;
  await page.update();
  assertEquals([page.text(".answer b"), page.lines(".project")], ["", []]);
  await lessons.beginLesson(LESSONS.at(-2)!);
  lessons.doneMs.value = 0;
  await page.update();
  await page.click("Next lesson");
  assertEquals(model.lesson.value?.id, LESSONS.at(-1)!.id);
  lessons.doneMs.value = 0;
  await page.update();
  const { length } = page.history;
  await page.click("Write my node");
  assertEquals(
    [
      files.file.value.id,
      model.playing.value,
      page.history.length,
      page.scrolledTo.at(-1)?.className,
    ],
    ["own echo", true, length + 1, "panel"],
  );
});
