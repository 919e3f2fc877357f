/** Finds the tests that reach each fault, by running all tests once with probes. */
import { groupBy } from "../../../lib/util/group_by.ts";
import type { Checkout } from "./checkout.ts";
import { type Copy, shareOut } from "./copy.ts";
import type { Fault } from "./fault.ts";
import { Importers } from "./importers.ts";
import { addProbes } from "./probes.ts";
import type { LogEvent } from "./run_tests.ts";

/** One process runs this many test files. Fewer would load `lib/` more often, and more would leave cores idle at the end. */
const FILES_PER_PROCESS = 20;
const TEST_LIMIT_MS = 300_000;

export interface Test {
  file: string;
  name: string;
  /** The time that it takes without a fault. */
  ms: number;
}

/** Plain data, so that it can be stored. */
export interface Reach {
  /** All tests, the fastest first. */
  tests: Test[];
  /** For each fault, the positions of the tests that reach it. */
  testsByFault: number[][];
}

/** Returns the tests that reach the fault at a position, the fastest first. */
export function testsAt({ tests, testsByFault }: Reach, index: number): Test[] {
  const positions = new Set(testsByFault[index]);
  return tests.filter((_, position) => positions.has(position));
}

/** The tests ended before all of them had run. */
export class BrokenTests extends Error {}

interface ProbedTest extends Test {
  /** The keys of the probes that it has run, or that its file ran while it was loaded. */
  keys: Set<string>;
}

interface Findings {
  tests: ProbedTest[];
  /** The keys of the probes that ran while a test file was loaded. */
  loadKeys: Set<string>;
}

/** @param onProgress Gets the number of test files that have run. */
export async function findReach(
  checkout: Checkout,
  copies: readonly Copy[],
  faults: readonly Fault[],
  testFiles: readonly string[],
  onProgress: (done: number) => void,
): Promise<Reach> {
  const importers = new Importers(checkout);
  const faultsByFile = groupBy(faults, (fault) => fault.file);
  const probedFiles = new Set(
    [...faultsByFile.keys()].flatMap((file) => [
      ...importers.usersOf(file).inProduct,
    ]),
  );

  const keys = new Map<Fault, string>();
  const sourcesByCopy = new Map(copies.map((copy) => {
    const sources = new Map<string, string>();
    for (const file of probedFiles) {
      const inFile = faultsByFile.get(file) ?? [];
      const probed = addProbes(file, checkout.read(file), inFile, copy.log);
      sources.set(file, probed.source);
      for (const [fault, key] of probed.keys) keys.set(fault, key);
    }
    return [copy, sources];
  }));

  const findings: Findings = { tests: [], loadKeys: new Set() };
  let done = 0;
  await shareOut(copies, inBatches(testFiles), async (copy, files) => {
    await runBatch(copy, sourcesByCopy.get(copy) ?? new Map(), files, findings);
    onProgress(done += files.length);
  });

  findings.tests.sort((a, b) => a.ms - b.ms);
  return {
    tests: findings.tests.map(({ file, name, ms }) => ({ file, name, ms })),
    testsByFault: faults.map((fault) =>
      testsThatReach(fault, keys.get(fault), findings, importers)
    ),
  };
}

/**
 * Code that runs while its module is loaded, such as a constant's, affects tests that
 * don't run it again. Those are taken to be the tests of the module and its importers.
 */
function testsThatReach(
  fault: Fault,
  key: string | undefined,
  { tests, loadKeys }: Findings,
  importers: Importers,
): number[] {
  const runsAtLoad = key === undefined || loadKeys.has(key);
  const { inProduct, inTests } = importers.usersOf(fault.file);
  const usesModule = (test: ProbedTest) =>
    inTests.has(test.file) || !inProduct.isDisjointFrom(test.keys);
  const reaches = (test: ProbedTest) =>
    (key !== undefined && test.keys.has(key)) ||
    (runsAtLoad && usesModule(test));
  return tests.flatMap((test, index) => reaches(test) ? [index] : []);
}

function inBatches(files: readonly string[]): string[][] {
  const batches: string[][] = [];
  for (let start = 0; start < files.length; start += FILES_PER_PROCESS) {
    batches.push(files.slice(start, start + FILES_PER_PROCESS));
  }
  return batches;
}

async function runBatch(
  copy: Copy,
  sources: ReadonlyMap<string, string>,
  files: readonly string[],
  findings: Findings,
): Promise<void> {
  const { events, lastIndex } = await copy.run(
    { tests: files.map((file) => ({ file })), stopsAtFailure: false },
    sources,
    () => TEST_LIMIT_MS,
  );
  if (!events.some((event) => event.kind === "finished")) {
    const file = files[lastIndex];
    throw new BrokenTests(
      `Without any fault, the tests broke off in ${file}:\n${copy.output()}`,
    );
  }
  addFindings(findings, events);
}

function addFindings(
  findings: Findings,
  events: readonly LogEvent[],
): void {
  let fileKeys = new Set<string>();
  let test: ProbedTest | undefined;
  for (const event of events) {
    if (event.kind === "load") {
      fileKeys = new Set();
      test = undefined;
    } else if (event.kind === "start") {
      const { file, name } = event;
      test = { file, name, ms: 0, keys: new Set(fileKeys) };
      findings.tests.push(test);
    } else if (event.kind === "end" && test) {
      test.ms = event.ms;
    } else if (event.kind === "reached" && test) {
      test.keys.add(event.key);
    } else if (event.kind === "reached") {
      fileKeys.add(event.key);
      findings.loadKeys.add(event.key);
    }
  }
}
