/** The page's verdict equals that of a fresh simulation, whatever the user has done. */
import { assert, assertEquals } from "@std/assert";
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import {
  type InterventionAction,
  Simulation,
} from "../../../lib/testing/sim/mod.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";
import type { TraceEvent } from "../../../lib/testing/trace/event.ts";
import type { Frame } from "../../../playground/frame.ts";
import type { Lesson } from "../../../playground/lessons/lesson.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { OwnConsole } from "../../../playground/worker/own_console.ts";
import { loadCode } from "../../../playground/worker/own_node.ts";
import fc from "../../support/fast_check.ts";
import { byForm, isFull, seed } from "../../support/form.ts";
import {
  changes,
  files,
  lessons,
  links,
  model,
  run,
} from "../state/fake_page.ts";
import { withScript } from "../worker/loaded.ts";
import { runScript } from "../worker/samples.ts";
import { SimulatedPage } from "./simulated_page.ts";

/** Edits that break code, mend it or leave it as it is, whichever lesson it is from. */
const EDITS: Record<string, (code: string, lesson: Lesson) => string> = {
  "comment": (code) => `${code}// edited\n`,
  "better": (code, { better }) => better ?? code.replace("3_600_000", "2000"),
  "long timeouts": (code) =>
    code.replace(/timeoutMs: [\d_]+/g, "timeoutMs: 3_600_000"),
  "other leaker": (code) => code.replace('=== "n0" ?', '=== "n1" ?'),
  "wrong fourth reply": (code) =>
    `var replies = 0;\n${code}`
      .replace(
        "{ echo: body.echo }",
        '{ echo: ++replies > 3 ? "?" : body.echo }',
      )
      .replace(
        "known.add(body.message)",
        "if (++replies !== 4) known.add(body.message)",
      ),
};

const node = fc.constantFrom("n0", "n1", "n2");
const change = fc.oneof(
  fc.record({
    kind: fc.constantFrom("crash", "restart", "pause", "resume"),
    node,
  }),
  node.map((id) => ({ kind: "partition", groups: [[id]] })),
  fc.constant({ kind: "cut", src: "n0", dest: "n1" }),
  fc.record({ kind: fc.constantFrom("drop", "duplicate"), message: fc.nat(9) }),
) as fc.Arbitrary<InterventionAction>;

const action = fc.oneof(
  { weight: 3, arbitrary: fc.record({ change }) },
  // Times beyond 1 lie after the clients' requests, where a change extends the run.
  {
    weight: 3,
    arbitrary: fc.record({ goTo: fc.constantFrom(0.02, 0.1, 0.3, 0.8, 1.05) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      edit: fc.constantFrom(...Object.keys(EDITS)),
      press: fc.constantFrom("Run", "Test"),
    }),
  },
  fc.record({
    press: fc.constantFrom("Close", "Undo", "Back", "Finish", "Continue"),
  }),
);
type Action = typeof action extends fc.Arbitrary<infer T> ? T : never;

async function perform(page: SimulatedPage, lesson: Lesson, action: Action) {
  const frame = model.frame.value!;
  if ("change" in action) {
    const { change } = action;
    const target = "message" in change &&
      frame.flying[change.message % frame.flying.length];
    await changes.intervene(
      target ? { ...change, message: target.m } : change,
      { isQuiet: true },
    );
  } else if ("goTo" in action) {
    await run.seek({ atMs: action.goTo * lesson.run.options.durationMs! });
  } else if ("edit" in action) {
    if (lesson.run.source === undefined) return;
    files.edit(EDITS[action.edit]!(files.file.value.code, lesson));
    await page.press(action.press);
    if (action.press === "Run") run.pause();
  } else if (action.press === "Close") lessons.showLesson(undefined);
  else if (action.press === "Undo") await changes.undo();
  else if (action.press === "Back") await run.back();
  else {
    await page.finish();
    if (action.press === "Continue") await run.togglePlay().then(run.pause);
  }
  await page.rest();
}

/** Whether a node has lost a message of an RPC that it keeps for an hour. */
function hasLeak(trace: readonly string[]): boolean {
  const events: (TraceEvent & { timeoutMs?: number })[] = trace.map((line) =>
    JSON.parse(line)
  );
  const sent = new Map<unknown, TraceEvent>();
  const waiting = new Set<string>();
  const duplicated = new Set<string>();
  const rpcOf = (m: unknown) => {
    const { src, dest, body } = sent.get(m)!;
    return body!.in_reply_to === undefined
      ? `${src} ${body!.msg_id}`
      : `${dest} ${body!.in_reply_to}`;
  };
  for (const event of events) {
    const { e, node, id, m, kind } = event;
    if (e === "send") sent.set(m, event);
    if (e === "rpc" && event.timeoutMs) waiting.add(`${node} ${id}`);
    if (e === "end") waiting.delete(`${node} ${id}`);
    if (e === "intervene" && kind === "duplicate" && !event.why) {
      duplicated.add(rpcOf(Reflect.get(event, "message")));
    }
    if (e === "fault" && kind === "crash") {
      for (const rpc of waiting) {
        if (rpc.startsWith(`${node} `)) waiting.delete(rpc);
      }
    }
    if (e === "lost" && waiting.has(rpcOf(m)) && !duplicated.has(rpcOf(m))) {
      return true;
    }
  }
  return false;
}

/** Simulates a run from its start up to a frame, without any of the page's state. */
async function judgeAfresh(linked: LinkedRun, { step, nowMs, ended }: Frame) {
  const options = toSimulationOptions(linked);
  const { script } = withScript(linked);
  if (script !== undefined) {
    options.setUp = loadCode(script, new OwnConsole(), runScript);
    options.checks = [];
  }
  const trace: string[] = [];
  const simulation = new Simulation({
    ...options,
    onTrace: (line) => void trace.push(line),
  });
  await simulation.runUntil(
    ended ? {} : {
      atMs: nowMs,
      when: () =>
        simulation.steps >= step && simulation.snapshot().next!.atMs <= nowMs,
    },
  );
  const fails = simulation.snapshot().violations.length > 0 ||
    simulation.verdicts().some(({ outcome }) => outcome === "fail");
  if (fails || hasLeak(trace)) return "fail";
  if (!ended) return "open";
  const hasRequests = linked.options.operations! > 0;
  return hasRequests ? simulation.result!.outcome : "undecided";
}

async function assertSameVerdict(page: SimulatedPage): Promise<void> {
  const frame = model.frame.value!;
  const expected = await judgeAfresh(
    links.withInterventions(model.interventions.value),
    frame,
  );
  const text = page.text(".result > p");
  const isWithheld = lessons.isSecret.value &&
    text.includes("Something is going wrong");
  const shown = text.startsWith("✗") || (isWithheld && expected === "fail")
    ? "fail"
    : !frame.ended
    ? "open"
    : text.startsWith("✓")
    ? "pass"
    : "undecided";
  assertEquals(shown, expected, `at ${frame.nowMs} ms: ${text}`);
  const claimsPass = page.text(".story").includes("all checks passed");
  assert(!claimsPass || expected === "pass", page.text(".story"));
}

const ROUNDS = byForm(1, 10);
/** These lessons have long runs. The page judges them as it does the others. */
const ONLY_IN_FULL = [
  "leak",
  "gossip",
  "split-brain",
  "election",
  "deposed",
  "wall-clock",
  "stale-reads",
];

for (let index = 0; index < ROUNDS * LESSONS.length; index++) {
  const lesson = LESSONS[index % LESSONS.length]!;
  if (!isFull && ONLY_IN_FULL.includes(lesson.id)) continue;
  const round = Math.floor(index / LESSONS.length) + 1;
  Deno.test(`verdict: it equals that of a fresh simulation after each action: ${lesson.id}, round ${round}`, async () => {
    const actions = fc.array(action, {
      minLength: 4,
      maxLength: 8,
      size: "max",
    });
    const property = fc.asyncProperty(actions, async (actions) => {
      await using page = await SimulatedPage.inLesson(lesson);
      for (const action of actions) {
        await perform(page, lesson, action);
        await assertSameVerdict(page);
      }
      await page.finish();
      await assertSameVerdict(page);
    });
    await fc.assert(property, {
      seed: seed + index,
      numRuns: 1,
      endOnFailure: true,
    });
  });
}
