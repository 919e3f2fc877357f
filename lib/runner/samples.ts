/** Checks a program against a workload's sample cases, each with a process of its own. */
import { join } from "node:path";
import { finding, type Problem } from "../checkers/finding.ts";
import type { Finding } from "../checkers/history.ts";
import type { Sample } from "../maelstrom/test_workload.ts";
import type { Machine } from "../process/machine.ts";
import { canonical } from "../util/canonical.ts";
import { deferred } from "../util/deferred.ts";
import type { Message } from "../rpc/message.ts";
import { parseLine } from "./envelope.ts";
import type { TestOptions } from "./options.ts";

/** The time limit of a sample case, in ms. */
const TIMEOUT_MS = 5000;
/** The maximum length of a wrong value in a finding. */
const MAX_SHOWN = 200;

type Program = Pick<TestOptions, "bin" | "args" | "env">;

/** Runs all sample cases. The output must have the same JSON values, in the same order. */
export async function checkSamples(
  samples: readonly Sample[],
  program: Program,
  machine: Machine,
  logDirectory: string | undefined,
): Promise<Finding[]> {
  if (samples.length === 0) return [];
  const problems = await Promise.all(samples.map(async (sample, i) => {
    const logFile = logDirectory && join(logDirectory, `sample-${i + 1}.log`);
    const lines = await outputOf(sample, program, machine, logFile);
    return firstDifference(`sample case ${i + 1}`, sample, lines) ?? [];
  }));
  return finding("samples", problems.flat(), `${samples.length} sample cases`);
}

/** Returns the lines that a program prints until it has printed enough, ends, or runs out of time. */
async function outputOf(
  { input, output }: Sample,
  { bin, args, env }: Program,
  machine: Machine,
  logFile: string | undefined,
): Promise<string[]> {
  const lines: string[] = [];
  const { promise: isOver, resolve } = deferred<void>();
  const process = await machine.start({
    file: bin,
    args,
    env,
    ...logFile && { logFile },
    onLine(line) {
      if (lines.length < output.length) lines.push(line);
      if (lines.length === output.length) resolve();
    },
    onExit: () => resolve(),
  }).catch(() => undefined); // the test itself reports why
  if (process === undefined) return [];
  machine.time.sleep(TIMEOUT_MS).then(resolve);
  for (const message of input) process.send(JSON.stringify(message));
  await isOver;
  const inTime = [...lines];
  await process.stop();
  return inTime;
}

function firstDifference(
  name: string,
  { output }: Sample,
  lines: readonly string[],
): Problem | undefined {
  for (const [i, expected] of output.entries()) {
    const line = lines[i];
    const wrong = line === undefined
      ? "is missing"
      : differenceOf(line, expected);
    if (wrong === undefined) continue;
    return {
      kind: "wrong-value",
      values: [line, expected],
      text: `${name}: line ${i + 1} of the output ${wrong}. It must be ${
        JSON.stringify(expected)
      }`,
    };
  }
  return undefined;
}

/** Describes the first field of a line that differs from the expected message. */
function differenceOf(line: string, expected: Message): string | undefined {
  const parsed = parseLine(line);
  if ("problem" in parsed) return `is ${parsed.problem}`;
  const [is, must] = [fieldsOf(parsed.message), fieldsOf(expected)];
  const name = Object.keys({ ...must, ...is }).find((name) =>
    name in is !== name in must || canonical(is[name]) !== canonical(must[name])
  );
  if (name === undefined) return undefined;
  return name in is
    ? `has the '${name}' ${canonical(is[name]).slice(0, MAX_SHOWN)}`
    : `has no '${name}'`;
}

function fieldsOf({ body, ...envelope }: Message): Record<string, unknown> {
  return { ...body, ...envelope };
}
