/** The problems, stuck nodes, silences and remedies in a result. */
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../../lib/testing/checkers/history.ts";
import {
  findLoggedError,
  findOwnError,
  findSuspectThread,
} from "../../../../lib/tools/diagnosis/analysis/node_error.ts";
import {
  findSilentNode,
  listProblems,
} from "../../../../lib/tools/diagnosis/analysis/problems.ts";
import { findRemedy } from "../../../../lib/tools/diagnosis/analysis/remedies.ts";
import { findSilences } from "../../../../lib/tools/diagnosis/analysis/silences.ts";
import {
  findStuckNodes,
  findTellingStacks,
  listStuckStacks,
} from "../../../../lib/tools/diagnosis/analysis/stuck.ts";
import { buildCase } from "../../../../lib/tools/diagnosis/case.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import {
  errorBody,
  type Run,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";
import {
  crashed,
  crashFault,
  finding,
  lockedStacks,
  rejection,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const hang = (run: Run, step: Partial<Step> = {}) =>
  run.operation({ f: "read", unanswered: "timeout", ...step });

Deno.test("problems: a type of request that never succeeded comes first", () => {
  const findings = [
    finding({ outcome: "pass" }),
    finding(),
    finding({ kind: "none-succeeded" }),
  ];
  assertEquals(
    listProblems(resultOf(undefined, { findings })).map(({ kind }) => kind),
    ["none-succeeded", "wrong-value"],
  );
});

Deno.test("problems: the silent node is that of the first problem", () => {
  const silentWith = (facts: Partial<Finding>) =>
    findSilentNode(
      resultOf(
        (
          run,
        ) => [
          run.operation({ f: "read" }),
          hang(run, { node: "n1" }),
          hang(run, { node: "n2", final: true }),
        ],
        { findings: [finding(facts)] },
      ),
    );
  assertEquals(
    [
      {},
      { operations: [1] },
      { kind: "no-final-read" },
      { kind: "no-set-up", nodes: ["n3"] },
    ].map((facts) => silentWith(facts as Partial<Finding>)),
    [undefined, "n1", "n2", "n3"],
  );
});

Deno.test("problems: a logged error counts only if a reply is missing, and preferably that of the problem's node", () => {
  const warnings = {
    n1: { node: "n1", atMs: 0, text: "a" },
    n2: { node: "n2", atMs: 0, text: "b" },
  };
  const loggedWith = (
    facts: Partial<Finding>,
    changes: Partial<TestResult> = {},
  ) =>
    findLoggedError(
      resultOf(undefined, { findings: [finding(facts)], warnings, ...changes }),
    );
  const kind = "no-final-read";
  assertEquals(loggedWith({ kind, nodes: ["n2"] }), warnings.n2);
  assertEquals(loggedWith({ kind, nodes: ["n0"] }), warnings.n1);
  assertEquals(loggedWith({}), undefined);
  assertEquals(
    loggedWith({ kind }, { threadError: { node: "n0", atMs: 0, text: "c" } }),
    undefined,
  );
});

Deno.test("problems: a dead thread is suspect only in a failed run of a search without wrong output", () => {
  const threadError = {
    node: "n0",
    atMs: 0,
    text: "boom",
    endsThread: true,
  } as const;
  const deadWith = (changes: Partial<TestResult>) =>
    findSuspectThread(
      resultOf(undefined, {
        outcome: "invalid",
        isShort: true,
        threadError,
        ...changes,
      }),
    );
  assertEquals(deadWith({}), threadError);
  assertEquals(
    [
      deadWith({ isShort: false }),
      deadWith({ outcome: "unknown" }),
      deadWith({ rejections: [rejection()] }),
    ],
    [undefined, undefined, undefined],
  );
});

Deno.test("problems: an exit that Gyre has caused is not the node's error", () => {
  const errorWith = (changes: Partial<TestResult>) =>
    findOwnError(resultOf(undefined, { ...crashed("boom"), ...changes }));
  assertEquals(errorWith({}), { text: "boom", isCrash: true });
  assertEquals(
    [errorWith({ looping: "n0" }), errorWith({ outcome: "unknown" })],
    [undefined, undefined],
  );
});

Deno.test("stuck: a single unanswered request counts only if it is final, or a thread waits for a lock", () => {
  const stuck = { nodes: ["n0"], waitsForLock: false };
  assertEquals(findStuckNodes(resultOf(hang)), undefined);
  assertEquals(
    findStuckNodes(resultOf((run) => [hang(run), hang(run)])),
    stuck,
  );
  assertEquals(
    findStuckNodes(resultOf((run) => hang(run, { final: true }))),
    stuck,
  );
  assertEquals(
    findStuckNodes(resultOf(hang, { stacks: [lockedStacks("n0")] })),
    {
      ...stuck,
      waitsForLock: true,
    },
  );
  assertEquals(
    findStuckNodes(resultOf(hang, { stacks: [lockedStacks("n1")] })),
    undefined,
  );
});

Deno.test("stuck: a fault or an ignored node excuses missing replies", () => {
  const twice: Script = (run) => [hang(run), hang(run)];
  assertEquals(
    findStuckNodes(resultOf(twice, { causedFaults: [crashFault("n0", 0, 1)] })),
    undefined,
  );
  assertEquals(
    findStuckNodes(resultOf(twice, { rejections: [rejection()] })),
    undefined,
  );
});

Deno.test("stuck: in an invalid run, only a deadlock that left no final reply leads", () => {
  const finals: Script = (run) =>
    ["n10", "n2"].map((node) => hang(run, { node, final: true }));
  const locked = { outcome: "invalid", stacks: [lockedStacks("n2")] } as const;
  assertEquals(findStuckNodes(resultOf(finals, locked))?.nodes, ["n2", "n10"]);
  assertEquals(
    findStuckNodes(resultOf(finals, { outcome: "invalid" })),
    undefined,
  );
  assertEquals(
    findStuckNodes(
      resultOf(
        (run) => [finals(run), run.operation({ f: "read", final: true })],
        locked,
      ),
    ),
    undefined,
  );
  assertEquals(
    findStuckNodes(resultOf((run) => hang(run, { node: "n2" }), locked)),
    undefined,
  );
});

Deno.test("stuck: after faults, only the problem's node and those that missed a final request count", () => {
  const script: Script = (
    run,
  ) => [
    hang(run, { node: "n2" }),
    hang(run),
    hang(run, { node: "n1", final: true }),
  ];
  const stacks = ["n0", "n1", "n2"].map((node) => lockedStacks(node));
  const nodesWith = (changes: Partial<TestResult>) =>
    listStuckStacks(
      resultOf(script, { findings: [finding()], stacks, ...changes }),
    )
      .map(({ node }) => node);
  const causedFaults = [crashFault("n0", 0, 1)];
  assertEquals(nodesWith({}), ["n2", "n0", "n1"]);
  assertEquals(nodesWith({ causedFaults }), ["n2", "n1"]);
  assertEquals(nodesWith({ causedFaults, failure: "interrupted" }), [
    "n2",
    "n0",
    "n1",
  ]);
});

Deno.test("stuck: the stacks of a loop say most, and then those of a wait", () => {
  const stacks = [
    lockedStacks("n0", { waits: [] }),
    lockedStacks("n1"),
    lockedStacks("n2"),
  ];
  const firstWith = (changes: Partial<TestResult>) =>
    findTellingStacks(resultOf(undefined, { stacks, ...changes }))?.node;
  const rejections = [rejection()];
  assertEquals(
    [
      firstWith({}),
      firstWith({ rejections }),
      firstWith({ rejections, looping: "n2" }),
    ],
    ["n1", undefined, "n2"],
  );
});

function silencesWith(timesByNode: number[][]) {
  const history = historyOf(
    timesByNode.map((_, i) => ({ f: "read", node: `n${i}` })),
  );
  const script: Script = (run) =>
    timesByNode.forEach((times, i) =>
      times.forEach((ms) => run.at(ms).send(`n${i}`, "lin-kv"))
    );
  return findSilences(resultOf(script, { history })).map((
    { fromMs, untilMs },
  ) => [fromMs, untilMs]);
}

Deno.test("silences: half of the other nodes must send in each quarter of at least 2 s", () => {
  const active = [100, 600, 1100, 1600];
  assertEquals(silencesWith([[0, 2000], active, []]), [[0, 2000]]);
  assertEquals(silencesWith([[0, 1999], active]), []);
  assertEquals(silencesWith([[0, 2000], active, [], []]), []);
  assertEquals(silencesWith([[0, 2000], [0, 600, 1100, 1600, 2000]]), []);
  assertEquals(silencesWith([[0, 2000]]), []);
});

Deno.test("silences: the three longest are returned", () => {
  const active = upTo(50).map((i) => 300 * i);
  assertEquals(silencesWith([[0, 3000, 5000, 10_000, 14_000], active]), [
    [5000, 10_000],
    [10_000, 14_000],
    [0, 3000],
  ]);
});

const remedyIn = (script: Script, changes: Partial<TestResult>) =>
  findRemedy(buildCase(resultOf(script, changes)))?.kind;

Deno.test("remedies: error 20 needs an empty start after a read, and a new key after a cas", () => {
  const refused = (type: string): Script => (run) =>
    run.call("n0", "lin-kv", { type }, errorBody(20));
  const crash = crashed("KeyDoesNotExist");
  assertEquals(
    [remedyIn(refused("read"), crash), remedyIn(refused("cas"), crash)],
    ["start-empty", "create-key"],
  );
  assertEquals(
    [remedyIn(refused("read"), crashed("boom")), remedyIn(() => {}, crash)],
    [undefined, undefined],
  );
  const passedOn = (f: string) =>
    remedyIn(
      (run) =>
        run.operation(
          { f, code: 20, status: "fail" },
          () => refused("read")(run),
        ),
      { findings: [finding()] },
    );
  assertEquals(["add", "cas", "write"].map(passedOn), [
    "start-empty",
    undefined,
    undefined,
  ]);
});

Deno.test("remedies: an unhandled reply lacks an id in either the request or the reply", () => {
  const after = (requestIds: unknown[], in_reply_to?: number, peer = "n1") =>
    remedyIn((run) => {
      for (const msg_id of requestIds) run.send("n0", peer, { msg_id });
      run.send(peer, "n0", { type: "tell_ok", in_reply_to });
    }, crashed('No handler for {"type": "tell_ok"}'));
  assertEquals(
    [after([undefined]), after([0], 0), after([1])],
    ["handle-reply", "handle-reply", "add-in-reply-to"],
  );
  for (
    const unclear of [
      after([1, undefined]),
      after([1], 1),
      after([]),
      after([1], undefined, "lin-kv"),
    ]
  ) assertEquals(unclear, undefined);
});
