/** The order of the steps between a finished run and its result. */
import { match } from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { recordingIn } from "../../support/report/served.ts";
import {
  BROADCAST,
  ignoresPeers,
  observe,
} from "../../support/source_lines/observed.ts";
import { programIn } from "../../support/source_lines/program.ts";
import { endedRun, verdictLines } from "../../support/verdict_lines.ts";
import { testOn } from "../../support/report/test_on.ts";
import {
  conclude,
  type ShownRun,
} from "../../../lib/commands/shared/conclude.ts";
import { diagnose } from "../../../lib/tools/diagnosis/diagnose.ts";
import { createStore } from "../../../lib/tools/report/store/store.ts";
import { TimedLogs } from "../../../lib/tools/report/store/timed_logs.ts";
import { LateError } from "../../../lib/tools/report/terminal/command_result.ts";
import { resultJson } from "../../../lib/tools/report/terminal/result_text.ts";

/**
 * Concludes a failed run, and lists its steps. Each has the state of the stored lines.
 *
 * @param onOpening Runs when the first line is printed, and says if the story will follow.
 */
async function stepsOf(
  onOpening: (interrupt: () => void) => boolean,
  changes: Partial<ShownRun> = {},
) {
  const { result, options } = testOn(
    ["1"],
    [{
      f: "echo",
      value: 1,
      result: 2,
    }],
  );
  const store = createStore("echo", temporaryFolder());
  const file = join(store.directory, "results.json");
  const steps: string[] = [];
  const step = (name: string) => {
    const { lines } = existsSync(file)
      ? JSON.parse(Deno.readTextFileSync(file))
      : { lines: null };
    const state = lines === null ? "nothing" : lines ? "lines" : "verdict";
    steps.push(`${name}: ${state} stored`);
  };
  const controller = new AbortController();
  const concluded = await conclude({
    ...endedRun(result, options),
    logs: new TimedLogs(),
    invocation: { gyre: "gyre", program: undefined, startedMs: 0 },
    repeat: "gyre test 1",
    args: ["test", "1"],
    openStore: () => store,
    observe: () => Promise.resolve(void step("repeat")),
    play: () => Promise.reject(),
    ...changes,
  }, {
    signal: controller.signal,
    isRow: false,
    note() {},
    progress() {},
    started() {},
    stored: () => step("watch"),
    tellsStory: () => onOpening(() => controller.abort()),
    printOpening: () => step("first line"),
  });
  step("end");
  return { steps, ...concluded };
}

test("conclude: the first line comes before the files, and those before the repeat", async () => {
  const { steps, json } = await stepsOf(() => true);
  assertEquals(steps, [
    "first line: nothing stored",
    "watch: verdict stored",
    "repeat: verdict stored",
    "end: lines stored",
  ]);
  assert(json.diagnosis.story.hasLookedForLines);
});

test("conclude: a row gets a command in place of the repeat", async () => {
  const { steps, forLines } = await stepsOf(() => false);
  assertEquals(steps.filter((step) => /repeat|lines/.test(step)), []);
  assertEquals(forLines, ["test", "1"]);
});

test("conclude: Ctrl-C after the first line keeps the grade and the first files", async () => {
  const { steps, ending: { grade }, json } = await stepsOf((interrupt) => {
    interrupt();
    return true;
  });
  assertEquals([grade, steps.at(-1)], ["invalid", "end: verdict stored"]);
  match(verdictLines(json).join("\n"), /the second run was interrupted/);
});

test("conclude: a run that can't be stored keeps its story, but a search names no run", async () => {
  const seeds = { first: 1, passed: 0, failed: [1] };
  const facts = {
    verdict: "invalid",
    seeds,
    preface: [],
    blindSpots: [],
  } as const;
  const searched = { facts, grade: "invalid" } as const;
  const openStore = () => {
    throw new Error("no space");
  };
  const { result } = await assertRejects(
    () => stepsOf(() => true, { searched, openStore }),
    LateError,
  );
  assert(result.kind === "run");
  const { text, run } = resultJson(result) as { text: string[]; run?: object };
  assertEquals(text, [
    ...verdictLines(result.json, { isVerbose: false }),
    "Repeat: gyre test 1",
  ]);
  assertEquals(run, undefined);
});

test("conclude: if the repeat differs, the report's player still marks the first run's own messages", async () => {
  const first = await observe(BROADCAST, ignoresPeers);
  const source = `def on_read(request):
    send(request, values) # read_ok:1
def on_broadcast(request):
    send(peer, request) # tell:1
    send(request, ok) # broadcast_ok:1
@node.on("tell")
def on_tell(request):
    pass
for line in sys.stdin:
    dispatch(line) # *:2`;
  const { stackOf } = programIn(temporaryFolder(), source);
  const repeat = await observe(`${BROADCAST} --rate 40`, ignoresPeers, stackOf);
  const store = createStore("broadcast", temporaryFolder());
  const { json } = await stepsOf(() => true, {
    result: first.result,
    options: first.ended.options,
    openStore: () => store,
    observe: () => Promise.resolve(repeat),
  });
  assertEquals(json.diagnosis.story.run, "repeat");
  const report = Deno.readTextFileSync(join(store.directory, "index.html"));
  const { messages }: { messages: { blame?: string }[] } = JSON.parse(
    recordingIn(report),
  );
  const { arrows } = diagnose(first.ended).diagnosis.story;
  const blamed = arrows.filter(({ isBlamed }) => isBlamed).map(({ m }) => m);
  const setUpCount = first.result.setUp!.length;
  assertEquals(blamed.length, 2);
  assertEquals(
    messages.flatMap(({ blame }, index) => blame ? setUpCount + index : []),
    blamed,
  );
});
