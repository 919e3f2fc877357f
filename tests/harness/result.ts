/** Reads the result of a check from its output. */

export interface Result {
  name: string;
  output: string;
  /** The number of tests. A check without tests counts as one. */
  passed: number;
  failed: number;
}

/** The last line of `deno test`, such as "ok | 20 passed (3 steps) | 0 failed (2s)". */
const TOTALS = /^(?:ok|FAILED) \| (\d+) passed.* \| (\d+) failed/gm;

/** Counts the tests in a check's output. A run of no tests at all fails. */
export function resultOf(
  name: string,
  isSuccess: boolean,
  output: string,
): Result {
  const totals = [...output.matchAll(TOTALS)].at(-1);
  const passed = totals ? Number(totals[1]) : Number(isSuccess);
  const failed = Math.max(
    Number(totals?.[2] ?? 0),
    Number(!isSuccess || passed === 0),
  );
  return { name, output, passed, failed };
}

/** Returns the most telling lines of a failed check: errors of tests, a failed seed, or its end. */
export function excerptOf({ output }: Result, count: number): string[] {
  const lines = output.split("\n").filter((line) =>
    !/^( +at .*|Looking for .*|Stack backtrace:| +\d+: <unknown>|)$/.test(line)
  );
  const start = lines.findIndex((line) =>
    /^( ERRORS $|Seed \d+[,: ])/.test(line)
  );
  return start < 0 ? lines.slice(-count) : lines.slice(start, start + count);
}
