/** A round in real time: a test on a made-up computer, beside a made-up search. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assertEquals, assertRejects } from "@std/assert";
import type { RunContext } from "../../../../lib/commands/challenges/command.ts";
import { runAndPrint } from "../../../../lib/commands/challenges/run_one.ts";
import { eventsIn } from "../../../../lib/commands/shared/round/round.ts";
import type { SimCommand } from "../../../../lib/commands/sim/command.ts";
import { SIM } from "../../../../lib/commands/sim/flags.ts";
import { TEST_COMMAND } from "../../../../lib/commands/test/main.ts";
import { prepareTest } from "../../../../lib/commands/test/prepare.ts";
import { lastLine } from "../../../../lib/commands/test/watch/last_line.ts";
import { searchBriefly } from "../../../../lib/commands/test/watch/search.ts";
import { TEST } from "../../../../lib/commands/test_options/flags.ts";
import type { FindingKind } from "../../../../lib/testing/checkers/facts.ts";
import { onRunFolder } from "../../../../lib/tools/process/run_folder.ts";
import {
  type CommandResult,
  NOT_RUN,
  plainResult,
} from "../../../../lib/tools/report/terminal/command_result.ts";
import { identifyFailure } from "../../../../lib/tools/diagnosis/failure_identity.ts";
import { UsageError } from "../../../../lib/util/command_line.ts";
import { onAbort } from "../../../../lib/util/on_abort.ts";
import { posixTest } from "../../../support/languages/fakes.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../../support/runner/fake_machine.ts";
import {
  finding as problem,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";
import {
  ECHO,
  fakeComputer,
  fakeTerminal,
  LACK,
  newRound,
  requestOf,
} from "../../fake_computer.ts";
import { captureConsole, fakeWorkshop } from "../../helpers.ts";

const WRONG: FakeProgram = () => () => ({ echo: "wrong" });
/** A busy machine could explain this program's failure. */
const DROPS_ONE: FakeProgram = () => {
  let count = 0;
  return ({ echo }) => ++count === 2 ? new Promise(() => {}) : { echo };
};
const SILENT: FakeProgram = () => () => new Promise(() => {});
const TOO_SLOW: FakeProgram = (node) => ({ echo }) =>
  node.sleep(6000).then(() => ({ echo }));

const PASS = plainResult("valid", "12 seeds passed", ["12 seeds passed"]);
const FINDING = plainResult("invalid", "seed 2 fails", ["seed 2 fails"]);

/** The behaviour of a made-up search. `testEnd` resolves when the test waits for it. */
type Search = (
  context: RunContext,
  testEnd: Promise<void>,
) => Promise<CommandResult>;

const passesAtOnce: Search = () => Promise.resolve(PASS);
const passesLate: Search = ({ signal }, testEnd) =>
  testEnd.then(() => signal.aborted ? NOT_RUN : PASS);
const endsWhenStopped: Search = ({ signal }) =>
  new Promise((resolve) => onAbort(signal, () => resolve(NOT_RUN)));
/** Prints the opening of a failure at once, and is still looking for its lines when the test ends. */
const findsEarly: Search = async ({ signal, tellsStory }, testEnd) => {
  tellsStory?.(FINDING);
  await testEnd;
  return signal.aborted ? NOT_RUN : FINDING;
};

/** Plays a round. Each run of the test takes the next program, and each search the next behaviour. */
async function playRound(
  programs: (FakeProgram | Error)[],
  searches: Search[],
  flags = "--availability total",
) {
  using _ = fakeTerminal({ isTTY: false });
  using printed = captureConsole();
  using computer = fakeComputer(ECHO, {
    lackOfNative: () => Promise.resolve(LACK),
    openMachine() {
      const program = programs.shift()!;
      if (program instanceof Error) return Promise.reject(program);
      return Promise.resolve(fakeMachine(program));
    },
  });
  const testEnd = Promise.withResolvers<void>();
  const sim = {
    line: SIM,
    prepare: () => ({ options: { plan: {} } }),
    run: (_: unknown, context: RunContext) =>
      searches.shift()!(context, testEnd.promise),
  } as unknown as SimCommand;
  const round = newRound();
  const command: typeof TEST_COMMAND = {
    ...TEST_COMMAND,
    round,
    search: (...args) => searchBriefly(...args, () => sim),
    run: (test, context) =>
      TEST_COMMAND.run(test, {
        ...context,
        tellsStory: () => false,
        progress(text) {
          if (text.startsWith("Waiting")) testEnd.resolve();
        },
      }),
  };
  const { workshop } = fakeWorkshop();
  const request = requestOf(TEST, `1 --time-limit 2 ${flags}`);
  const task = await prepareTest(request, workshop, round);
  const { finding } = await runAndPrint(command, task, workshop, {
    isJson: false,
    isVerbose: false,
    isRow: false,
    isWatched: true,
  }).finally(() => onRunFolder(() => {}));
  assertEquals([programs, searches], [[], []], "a run is missing");

  const results = eventsIn(round.journal).filter((e) => e.kind === "result");
  const verdicts = printed.lines.join("\n").match(
    /^(Short search|Challenge 1\b.*?: \w+|! The short search may have slowed)/gm,
  );
  return {
    finding,
    verdicts: verdicts?.map((text) => text.replace(/ 1\b.*:/, ":")),
    lastLine: lastLine(results, (text) => text).replace(/,.*/, "."),
    countStored: () =>
      readdirSync(join(computer.folder, "store", "echo"))
        .filter((name) => name !== "latest").length,
  };
}

posixTest(
  "side search: a test that passes waits for it, and comes second",
  async () => {
    const { verdicts, lastLine } = await playRound([ECHO], [passesLate]);
    assertEquals(verdicts, ["Short search", "Challenge: passed"]);
    assertEquals(lastLine, "Short search: passed. Test: passed.");
  },
);

posixTest("side search: a test that fails stops it", async () => {
  const { verdicts, lastLine } = await playRound([WRONG], [endsWhenStopped]);
  assertEquals(verdicts, ["Challenge: failed"]);
  assertEquals(
    lastLine,
    "Short search: stopped because the test didn't pass. Test: failed.",
  );
});

posixTest(
  "side search: once it has found a failure, the test doesn't stop it",
  async () => {
    const { finding, lastLine } = await playRound([WRONG], [findsEarly]);
    assertEquals(finding?.summary, FINDING.summary);
    assertEquals(lastLine, "Short search: failed. Test: failed.");
  },
);

posixTest(
  "side search: a failure that its load could explain counts only if it happens alone, too",
  async () => {
    const again = await playRound([DROPS_ONE, DROPS_ONE], [endsWhenStopped]);
    assertEquals(again.verdicts, [
      "! The short search may have slowed",
      "Challenge: failed",
    ]);
    assertEquals(again.countStored(), 1);
    const notAgain = await playRound([DROPS_ONE, ECHO], [passesAtOnce]);
    assertEquals(notAgain.lastLine, "Short search: passed. Test: passed.");
  },
);

posixTest(
  "side search: its load isn't blamed for a kind of failure that it has found itself",
  async () => {
    const finds = (kind: FindingKind): Search => () => {
      const found = resultOf(undefined, { findings: [problem({ kind })] });
      const ending = { ...FINDING.ending, failure: identifyFailure(found) };
      return Promise.resolve({ ...FINDING, ending });
    };
    const same = await playRound([DROPS_ONE], [finds("unavailable")]);
    assertEquals(same.verdicts, ["Short search", "Challenge: failed"]);
    const other = await playRound([DROPS_ONE, ECHO], [finds("wrong-sum")]);
    assertEquals(other.lastLine, "Short search: failed. Test: passed.");
  },
);

posixTest(
  "side search: if the test has stopped it for nothing, it runs again",
  async () => {
    const { finding, lastLine } = await playRound(
      [DROPS_ONE, ECHO],
      [endsWhenStopped, () => Promise.resolve(FINDING)],
    );
    assertEquals(finding?.summary, FINDING.summary);
    assertEquals(lastLine, "Short search: failed. Test: passed.");
  },
);

posixTest(
  "side search: only the first of several tests shares the machine with it",
  async () => {
    const { verdicts } = await playRound(
      [ECHO, DROPS_ONE],
      [passesLate],
      "--availability total --test-count 2",
    );
    assertEquals(verdicts, [
      "Short search",
      "Challenge: passed",
      "Challenge: failed",
    ]);
  },
);

posixTest("side search: an error of the test stops it", async () => {
  const { lastLine } = await playRound([new Error("a bug")], [endsWhenStopped]);
  assertEquals(
    lastLine,
    "Short search: stopped because the test didn't pass. Test: without a verdict.",
  );
});

posixTest(
  "side search: a mistake in its arguments ends the round",
  async () => {
    const refuses: Search = () =>
      Promise.reject(new UsageError("no such seed"));
    await assertRejects(() => playRound([ECHO], [refuses]), UsageError);
  },
);

posixTest("side search: there is none with --real-time", async () => {
  const { lastLine } = await playRound([ECHO], [], "--real-time");
  assertEquals(lastLine, "Short search: not run. Test: passed.");
});

posixTest(
  "side search: its load can explain late replies, but not a node that never replies",
  async () => {
    const flags = "--time-limit 12 --no-fail-fast";
    const silent = await playRound([SILENT], [endsWhenStopped], flags);
    assertEquals(silent.verdicts, ["Challenge: failed"]);
    const slow = await playRound([TOO_SLOW, ECHO], [passesAtOnce], flags);
    assertEquals(slow.lastLine, "Short search: passed. Test: passed.");
  },
);

posixTest(
  "side search: a pass with a missing reply is repeated only if hints can fail it",
  async () => {
    const flags = "--availability 0.1 --concurrency 2";
    const lenient = await playRound([DROPS_ONE], [passesAtOnce], flags);
    assertEquals(lenient.verdicts?.length, 2);
    const strict = await playRound(
      [DROPS_ONE, ECHO],
      [passesAtOnce],
      `${flags} --strict`,
    );
    assertEquals(strict.verdicts?.[1], "! The short search may have slowed");
  },
);

posixTest(
  "side search: one that passes just as the test stops it keeps its verdict",
  async () => {
    const passesAnyway: Search = (_, testEnd) => testEnd.then(() => PASS);
    const { lastLine } = await playRound([WRONG], [passesAnyway]);
    assertEquals(lastLine, "Short search: passed. Test: failed.");
  },
);
