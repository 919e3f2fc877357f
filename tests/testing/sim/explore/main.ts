/** Explores every order of events in a small system. */
import { plural } from "../../../../lib/util/plural.ts";
import {
  type Counterexample,
  explore,
  replay,
} from "../../../../lib/testing/sim/mod.ts";
import { walk } from "./walk.ts";
import { type World, WORLDS } from "./worlds.ts";
import { didYouMean } from "../../../../lib/util/suggest.ts";
import { numberIn } from "../../../../lib/util/usage.ts";
import { readTask, usageError } from "../../../../scripts/options.ts";
import { seed } from "../../../support/form.ts";

const NAMES = Object.keys(WORLDS);
/** The default of `--seconds`. */
const DEFAULT_SECONDS = 60;
const TASK = {
  name: "deno task verify explore",
  does: "tries every order of events in a small system",
  about:
    "Messages arrive, get lost or are duplicated, and timeouts expire. The invariants are checked after each action.",
  usage: ["[WORLD…] [options]"],
  flags: {
    seconds: {
      value: "N",
      help:
        `time limit for each world (default ${DEFAULT_SECONDS}, or none with --depth)`,
      parse: numberIn({ min: 1, max: 86_400 }),
    },
    depth: {
      value: "N",
      help: "maximum number of actions in a schedule; length of a random walk",
      parse: numberIn({ min: 1, max: 1000 }),
    },
    replay: {
      value: "SCHEDULE",
      help:
        "run one schedule and print what happens. A schedule is a world and its actions, such as rpcs:send,deliver-0,time",
    },
  },
  notes: [
    ...NAMES.map((name) => `World ${name}: ${WORLDS[name]!.title}`),
    "Without a WORLD, all run. Exit code: 0 if all invariants hold, 1 if one is violated, 2 for a wrong option.",
  ],
  positionals: true,
} as const;
const { values, positionals } = readTask(TASK);
const { depth, seconds = depth === undefined ? DEFAULT_SECONDS : Infinity } =
  values;

function worldOf(name: string): World {
  const world = NAMES.includes(name) ? WORLDS[name] : undefined;
  return world ??
    usageError(TASK, `there is no world '${name}'${didYouMean(name, NAMES)}`);
}

/** Runs a schedule and prints what happens. Returns whether all invariants hold. */
function show(name: string, schedule: readonly string[]): boolean {
  let step = 0;
  const problem = replay(
    () => worldOf(name).start((line) => step > 0 && console.log(`  ${line}`)),
    schedule,
    (action) => console.log(`${++step} ${action}`),
  );
  console.log(problem ?? "nothing is wrong");
  return problem === undefined;
}

function replayed(text: string): boolean {
  const [, name = "", actions = ""] = /^([^:]*):?(.*)$/.exec(text) ?? [];
  worldOf(name);
  try {
    return show(name, actions === "" ? [] : actions.split(","));
  } catch (error) { // an impossible action
    usageError(TASK, `--replay: ${(error as Error).message}`);
  }
}

function explored(name: string): boolean {
  const { title, start, walks } = worldOf(name);
  console.log(`${name}: ${title}`);
  if (walks) return walked(name, start);
  const result = explore({
    start,
    ...depth === undefined ? {} : { maxDepth: depth },
    maxMs: seconds * 1000,
    onDepth: ({ depth, states, seenAgain }) =>
      console.log(
        `  ${plural(depth, "action")}: ${plural(states, "state")}, ${
          plural(seenAgain, "time")
        } seen again`,
      ),
  });
  const { states, seenAgain, complete, counterexample } = result;
  if (counterexample !== undefined) {
    explain(name, counterexample);
    return false;
  }
  const bound = complete
    ? "all that can happen"
    : `all schedules of up to ${plural(result.depth, "action")}`;
  console.log(
    `  ${bound}: nothing is wrong in ${plural(states, "state")}, ${
      plural(seenAgain, "time")
    } seen again`,
  );
  return true;
}

function walked(name: string, start: World["start"]): boolean {
  const length = depth === undefined ? {} : { length: depth };
  const maxMs = seconds * 1000;
  const most = seconds === Infinity ? {} : { walks: Infinity };
  const options = { start, seed, maxMs, ...most, ...length };
  const { walks, counterexample } = walk(options);
  if (counterexample !== undefined) {
    explain(name, counterexample);
    return false;
  }
  console.log(`  nothing is wrong in ${plural(walks, "walk")}`);
  return true;
}

function explain(name: string, { schedule }: Counterexample): void {
  console.log(`\nAfter ${plural(schedule.length, "action")}:`);
  show(name, schedule);
  console.log(
    `Replay it: deno task verify explore --replay ${name}:${
      schedule.join(",")
    }\n`,
  );
}

if (values.replay !== undefined) {
  if (positionals.length > 0) {
    usageError(TASK, "--replay takes no WORLD argument: the schedule names it");
  }
  Deno.exit(replayed(values.replay) ? 0 : 1);
}
for (const name of positionals) worldOf(name);
const worlds = positionals.length > 0 ? positionals : NAMES;
// Explores all of them, even if one fails.
const results = worlds.map(explored);
Deno.exit(results.every(Boolean) ? 0 : 1);
