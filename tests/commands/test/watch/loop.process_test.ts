/** The loop of a watch, with functions in place of its rounds and its keyboard. */
import { existsSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { assertEquals, assertRejects } from "@std/assert";
import {
  record,
  type Round,
  type RoundEvent,
} from "../../../../lib/commands/shared/round/round.ts";
import { watch } from "../../../../lib/commands/test/watch/watch.ts";
import {
  type Grade,
  plainEnding,
} from "../../../../lib/tools/diagnosis/analysis/ending.ts";
import { onRunFolder } from "../../../../lib/tools/process/run_folder.ts";
import { replaced } from "../../../support/replaced.ts";
import { folderWith, posixTest } from "../../../support/languages/fakes.ts";
import { fakeSignals, fakeTerminal } from "../../fake_computer.ts";
import { captureConsole } from "../../helpers.ts";

/** Scrolls the screen away, so that the scrollback keeps its rows. */
const CLEAR = `${"\n".repeat(24)}\x1b[H\x1b[J`;
const STATUS = "! gyre test: watching";

interface Step {
  events?: RoundEvent[];
  /** The user's action, which cancels the round if it comes early. It is "Enter", "Ctrl-C", or the files that change. */
  then: string | string[];
  isEarly?: boolean;
}

const result = (grade: Grade): RoundEvent => (
  { kind: "result", step: "test", name: "1", ending: plainEnding(grade) }
);

/** Runs a watch, and returns all that it does. Seeds are numbered in the order of their appearance. */
async function play(
  folder: string,
  values: object,
  steps: Step[],
  isTTY = true,
) {
  using printed = captureConsole();
  const log = printed.lines;
  using _terminal = fakeTerminal({ isTTY }, (text) => log.push(text));
  using interrupts = fakeSignals();
  let draws = 0;
  using _seeds = replaced(Math, { random: () => ++draws / 1000 });
  let enter = () => {};
  let journal = "";
  const act = ({ then }: Step) => {
    if (then === "Enter") enter();
    else if (then === "Ctrl-C") interrupts.signals.emit("SIGINT");
    else for (const name of then) writeFileSync(join(folder, name), log.join());
  };
  async function playRound(round: Round, cancellation: Promise<unknown>) {
    const step = steps.shift()!;
    ({ journal } = round);
    const changed = round.changed.map((path) => basename(path));
    log.push(["round", ...round.args, ...changed.sort()].join(" "));
    for (const event of step.events ?? []) record(round, event);
    if (step.isEarly) {
      act(step);
      await cancellation;
    } else setTimeout(() => act(step));
    return !step.isEarly;
  }
  const all = { bin: folder, ...values } as never;
  await watch({} as never, all, ["1", "--watch"], {
    startRound: () => ({
      play: playRound,
      end: () => Promise.resolve(void log.push("end of the spare process")),
    }),
    onEnter(listener) {
      enter = listener;
      return () => void log.push("end of reading");
    },
  });
  assertEquals(basename(journal), "journal");
  assertEquals(existsSync(dirname(journal)), false);
  assertEquals(interrupts.signals.listenerCount("SIGINT"), 1);
  const seeds: string[] = [];
  return log.map((line) =>
    line.replace(/\S*\/(?=\w+\.py)/, "").replace(/(?<=seed )\d{3,}/, (seed) => {
      if (!seeds.includes(seed)) seeds.push(seed);
      return `#${seeds.indexOf(seed) + 1}`;
    })
  );
}

posixTest(
  "watch: on a terminal, each round clears the screen, and Enter draws a new seed even after a failure",
  async () => {
    const steps = [
      { events: [result("invalid")], then: "Enter" },
      { then: "Ctrl-C" },
    ];
    assertEquals(await play(folderWith({ "a.py": "" }), {}, steps), [
      CLEAR,
      "round 1 --seed #1",
      `${STATUS} 1 file. Enter runs again. Ctrl-C ends this.`,
      "! Short search: not run. Test: failed.",
      CLEAR,
      "! ──── again, with a new seed ────",
      "round 1 --seed #2",
      `${STATUS} 1 file. Enter runs again. Ctrl-C ends this.`,
      "! Short search: not run. Test: not run.",
      "end of reading",
      "end of the spare process",
    ]);
  },
);

posixTest(
  "watch: a round ends with what failed, at the terminal's width",
  async () => {
    const problem = "word ".repeat(20).trim();
    const events = [{ ...result("invalid"), problem }];
    const log = await play(folderWith(), {}, [{ events, then: "Ctrl-C" }]);
    assertEquals(log.slice(-4, -2), [
      `! What failed:${" word".repeat(13)}`,
      `!  ${" word".repeat(7)}`,
    ]);
  },
);

posixTest(
  "watch: the user's seed stays, and a cancelled round has no last line",
  async () => {
    const steps = ["Enter", "Ctrl-C"].map((then) => ({ then, isEarly: true }));
    assertEquals(await play(folderWith(), { seed: 5 }, steps), [
      CLEAR,
      "round 1",
      CLEAR,
      "! ──── again, with seed 5 ────",
      "round 1",
      "end of reading",
      "end of the spare process",
    ]);
  },
);

posixTest(
  "watch: with --json or in a pipe, it leaves the screen and the keyboard alone",
  async () => {
    for (const json of [true, false]) {
      const steps = [{ events: [result("valid")], then: "Ctrl-C" }];
      assertEquals(await play(folderWith(), { json }, steps, json), [
        "round 1 --seed #1",
        `${STATUS} 0 files. Ctrl-C ends this.`,
        "! Short search: not run. Test: passed.",
        "end of the spare process",
      ]);
    }
  },
);

posixTest(
  "watch: it watches the programs that a round names, and removes the round's folders",
  async () => {
    const [program, samples, temporary] = [
      folderWith({ "a.py": "", "b.py": "", "c.py": "" }),
      folderWith({ "input-1.txt": "", "notes.txt": "" }),
      folderWith(),
    ];
    const events: RoundEvent[] = [
      { kind: "program", path: program },
      { kind: "folder", path: temporary },
      result("invalid"),
    ];
    const steps = [
      { events, then: ["a.py", "b.py", "c.py"] },
      { then: "Ctrl-C", isEarly: true },
    ];
    const values = { bin: folderWith(), samples };
    const log = await play(program, values, steps, false);
    assertEquals(log.map((line) => line.replace(/[bc]\.py and/, "a.py and")), [
      "round 1 --seed #1",
      `${STATUS} 4 files. Ctrl-C ends this.`,
      "! Short search: not run. Test: failed.",
      "! ",
      "! ──── a.py and 2 other files changed ────",
      "round 1 --seed #1 a.py b.py c.py",
      "end of the spare process",
    ]);
    assertEquals(existsSync(temporary), false);
  },
);

posixTest(
  "watch: it removes its own folder if it fails to start",
  async () => {
    using _ = fakeSignals();
    const folders: string[] = [];
    onRunFolder((folder) => folders.push(folder));
    const watching = watch({} as never, {} as never, ["--watch"], {
      startRound() {
        throw new Error("no process");
      },
      onEnter: () => undefined,
    }).finally(() => onRunFolder(() => {}));
    await assertRejects(() => watching, Error, "no process");
    assertEquals(folders.map((folder) => existsSync(folder)), [false]);
  },
);

posixTest(
  "watch: if a round throws, it releases the keyboard, ends the process and stops waiting for changes",
  async () => {
    using _signals = fakeSignals();
    using _terminal = fakeTerminal({ isTTY: true }, () => {});
    const log: string[] = [];
    let change: Promise<unknown> | undefined;
    const values = { bin: folderWith() } as never;
    const watching = watch({} as never, values, ["--watch"], {
      startRound: () => ({
        play(_round, cancellation) {
          change = cancellation;
          return Promise.reject(new Error("broken round"));
        },
        end: () => Promise.resolve(void log.push("end of the process")),
      }),
      onEnter: () => () => void log.push("end of reading"),
    });
    await assertRejects(() => watching, Error, "broken round");
    assertEquals(log, ["end of reading", "end of the process"]);
    assertEquals(await change, []);
  },
);
