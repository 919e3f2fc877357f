/** `deno task verify bugs`: `gyre sim --bin` finds and shrinks each bug, and passes its corrected version. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import type { StoredResults } from "../../../lib/tools/report/store/results.ts";
import { listOf, numberIn, oneOf } from "../../../lib/util/command_line.ts";
import { plural } from "../../../lib/util/plural.ts";
import { readTask } from "../../../scripts/options.ts";
import {
  type Bug,
  BUGS,
  folderOf,
  programOf,
  SWITCH_LINES,
} from "../../fixtures/bugs/bugs.ts";

const MAX_SECONDS = 60;
const MAX_REQUESTS = 10;
/** In the sample, two bugs need a partition, one is a race of nodes, and one is a race at locks in each language. */
const SAMPLE = ["retry-gives-up", "first-write-races", "old-total-wins"]
  .concat("read-lock-twice");
const NAMES = [...new Set(BUGS.map(({ name }) => name))];
const SAMPLE_SEEDS = 10;
const ALL_SEEDS = 500;
const MAIN = fileURLToPath(new URL("../../../main.ts", import.meta.url));

const { values } = readTask({
  name: "deno task verify bugs",
  does:
    "checks gyre sim --bin with learners' bugs; needs Go, Rust, C++ and Python",
  about:
    `Each bug must be found and shrunk to at most ${MAX_REQUESTS} requests within ${MAX_SECONDS} s, unless its row states a known limit. Its corrected version must pass.`,
  flags: {
    only: {
      value: "A,B,…",
      help: `the bugs: ${NAMES.join(", ")}`,
      parse: listOf(oneOf(NAMES)),
    },
    sample: { help: `only ${SAMPLE.join(", ")}, with ${SAMPLE_SEEDS} seeds` },
    seeds: {
      value: "N",
      help:
        `seeds that each corrected version must pass (default ${ALL_SEEDS})`,
      parse: numberIn({ min: 0 }),
    },
    "real-time": {
      value: "N",
      help: "instead, count how many of N runs of gyre test find each bug",
      parse: numberIn({ min: 1 }),
    },
    searches: {
      value: "N",
      help:
        "instead, search N times in real time, with GYRE_NATIVE=off, for each bug that isn't at locks. Two thirds must find it, and its corrected version must pass",
      parse: numberIn({ min: 1 }),
    },
    switches: {
      value: "N",
      help:
        "instead, search the source of each bug in Go and Rust from N different seeds. A bug at locks must get the line of its thread switch, and no other may get one",
      parse: numberIn({ min: 1 }),
    },
    wasm: {
      help: "only the bugs in Go, which gyre sim builds with GYRE_NATIVE=off",
    },
    verbose: { help: "print the output of gyre sim" },
  },
});

/** The end of a command. */
interface Ended {
  code: number;
  output: string;
  seconds: number;
}

const directory = mkdtempSync(join(tmpdir(), "gyre-bugs-"));

/** The real Python comes first: the shim of a version manager takes longer to start than a whole run. */
const PATH = [
  dirname(
    execFileSync("python3", ["-c", "import sys; print(sys.executable)"])
      .toString().trim(),
  ),
  Deno.env.get("PATH"),
].join(delimiter);

async function gyre(
  command: "sim" | "test",
  bug: Bug,
  version: "buggy" | "fixed",
  flags: readonly string[] = [],
): Promise<Ended> {
  const { bin, args } = programOf(bug, version);
  const program = values.wasm || values.switches ? folderOf(bug.language) : bin;
  const isNativeOff = values.wasm || values.searches !== undefined;
  const all = [...bug.options, "--bin", program, ...flags, "--", ...args];
  const startMs = performance.now();
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", MAIN, command, ...all],
    cwd: directory,
    env: { PATH, ...isNativeOff && { GYRE_NATIVE: "off" } },
  }).output();
  const [out, err] = [stdout, stderr].map((one) =>
    new TextDecoder().decode(one)
  );
  const seconds = (performance.now() - startMs) / 1000;
  return { code, output: out! + err!, seconds };
}

function readStored(file: string): string {
  return Deno.readTextFileSync(join(directory, "store", "latest", file));
}

function labelOf({ name, language }: Bug): string {
  return name.padEnd(25) + language.padEnd(11);
}

/** Prints a row, and the command's output if it failed. Returns `isOk`. */
function report(bug: Bug, isOk: boolean, text: string, ended: Ended): boolean {
  const seconds = `${ended.seconds.toFixed(1)} s`.padStart(8);
  console.log(
    `${isOk ? "ok  " : "FAIL"} ${labelOf(bug)}${seconds}  ${text}`,
  );
  if (!isOk || values.verbose) console.log(ended.output);
  return isOk;
}

async function isFound(bug: Bug): Promise<boolean> {
  const ended = await gyre("sim", bug, "buggy");
  if (ended.code !== 1) return report(bug, false, "not found", ended);
  const { seed, threadSwitch }: StoredResults = JSON.parse(
    readStored("results.json"),
  );
  const { length } = readStored("history.jsonl").split("\n")
    .flatMap((line): HistoryEntry[] => line === "" ? [] : [JSON.parse(line)])
    .filter(({ final, follows }) => !final && follows === undefined);
  const { requests = MAX_REQUESTS, seconds = MAX_SECONDS } = bug.limits ?? {};
  const isOk = length <= requests && ended.seconds <= seconds &&
    !ended.output.includes("not repeatable") &&
    (bug.isAtLocks || threadSwitch === undefined);
  const note = bug.limits
    ? ` (known limit: may keep ${requests} requests and take ${seconds} s)`
    : "";
  const text = `seed ${seed}, shrunk to ${plural(length, "request")}${note}`;
  return report(bug, isOk, text, ended);
}

async function hasRightSwitch(bug: Bug, firstSeed: number): Promise<boolean> {
  const flags = ["--seed", String(firstSeed), "--seeds", String(ALL_SEEDS)];
  const ended = await gyre("sim", bug, "buggy", flags);
  if (ended.code !== 1) return report(bug, false, "not found", ended);
  const { seed, threadSwitch }: StoredResults = JSON.parse(
    readStored("results.json"),
  );
  const { file = "", line = 0 } = threadSwitch?.place?.frames[0] ?? {};
  const isOk = bug.isAtLocks
    ? SWITCH_LINES[basename(file)]?.includes(line) ?? false
    : threadSwitch === undefined;
  const place = line ? `${basename(file)}:${line}` : "no line";
  return report(bug, isOk, `seed ${seed}, ${place}`, ended);
}

async function passesWhenFixed(bug: Bug, seeds: number): Promise<boolean> {
  const ended = await gyre("sim", bug, "fixed", ["--seeds", String(seeds)]);
  const text = `corrected version, ${plural(seeds, "seed")}`;
  return report(bug, ended.code === 0, text, ended);
}

async function countInRealTime(bug: Bug, runs: number): Promise<void> {
  let found = 0;
  for (let i = 0; i < runs; i++) {
    const { code, output } = await gyre("test", bug, "buggy");
    if (code !== 0) found++;
    if (values.verbose) console.log(output);
  }
  console.log(`${labelOf(bug)} ${found} of ${plural(runs, "run")}`);
}

/** Shrinking is left out: it takes a minute, and changes no verdict. */
async function isFoundInRealTime(
  bug: Bug,
  searches: number,
): Promise<boolean[]> {
  const seeds: string[] = [];
  const all: Ended = { code: 0, output: "", seconds: 0 };
  for (let i = 0; i < searches; i++) {
    const ended = await gyre("sim", bug, "buggy", ["--shrink-seconds", "0"]);
    if (ended.code === 1) seeds.push(/Seed (\d+)/.exec(ended.output)![1]!);
    all.output += ended.output;
    all.seconds += ended.seconds / searches;
  }
  const text = `found in ${seeds.length} of ${searches}, by seeds ${
    seeds.join(", ")
  }`;
  const isFound = report(bug, 3 * seeds.length >= 2 * searches, text, all);
  const fixed = await gyre("sim", bug, "fixed");
  const count = /All (\d+ seeds)/.exec(fixed.output)?.[1];
  return [
    isFound,
    report(bug, fixed.code === 0, `corrected version, ${count}`, fixed),
  ];
}

const names = values.only ?? (values.sample ? SAMPLE : undefined);
const { seeds = values.sample ? SAMPLE_SEEDS : ALL_SEEDS } = values;
const results: boolean[] = [];
try {
  for (const bug of BUGS.filter(({ name }) => names?.includes(name) ?? true)) {
    if (values.wasm && bug.language !== "go") continue;
    if (values["real-time"] !== undefined) {
      await countInRealTime(bug, values["real-time"]);
      continue;
    }
    if (values.switches !== undefined) {
      if (bug.language !== "go" && bug.language !== "rust") continue;
      for (let i = 0; i < values.switches; i++) {
        results.push(await hasRightSwitch(bug, 1 + i * ALL_SEEDS));
      }
      continue;
    }
    if (values.searches !== undefined) {
      if (!bug.isAtLocks) {
        results.push(...await isFoundInRealTime(bug, values.searches));
      }
      continue;
    }
    results.push(await isFound(bug));
    if (seeds > 0) results.push(await passesWhenFixed(bug, seeds));
  }
} finally {
  rmSync(directory, { recursive: true });
}
Deno.exit(results.includes(false) ? 1 : 0);
