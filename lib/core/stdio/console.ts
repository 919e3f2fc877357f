/** Redirects `console` to stderr: stdout carries only messages. */

/** The methods of `console` at the time that this module was loaded. */
const originalMethods: Readonly<Console> = { ...console };

/**
 * Makes the `console` methods that print to stdout use `console.error` instead.
 * Methods that the program has replaced are left alone.
 *
 * A reference to a method that was saved before this call still prints to stdout.
 *
 * @returns A function that restores the original methods.
 */
export function consoleToStderr(): () => void {
  const replacements = createReplacements();
  const names = Object.keys(replacements) as (keyof Console)[];
  const replacedNames = names.filter((name) =>
    console[name] === originalMethods[name]
  );
  for (const name of replacedNames) {
    Object.assign(console, { [name]: replacements[name] });
  }
  return () => {
    for (const name of replacedNames) {
      Object.assign(console, { [name]: originalMethods[name] });
    }
  };
}

/**
 * Creates `console` methods that print to stderr. Counters and timers are
 * reimplemented, because the built-in versions print to stdout.
 */
function createReplacements(): Partial<Console> {
  const { error } = originalMethods;
  const counts = new Map<string, number>();
  const startTimes = new Map<string, number>();
  function timeLog(label = "default", ...data: unknown[]): void {
    const start = startTimes.get(label);
    if (start === undefined) return error(`${label}: no such timer`);
    error(`${label}: ${(performance.now() - start).toFixed(3)} ms`, ...data);
  }
  return {
    clear: () => {}, // Deno writes escape sequences, even to a pipe
    log: error,
    info: error,
    debug: error,
    dir: (item) => error(item),
    dirxml: error,
    table: (data) => error(data),
    group: error,
    groupCollapsed: error,
    groupEnd: () => {},
    count(label = "default") {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      error(`${label}: ${counts.get(label)}`);
    },
    countReset: (label = "default") => void counts.delete(label),
    time: (label = "default") => void startTimes.set(label, performance.now()),
    timeLog,
    timeEnd(label = "default") {
      timeLog(label);
      startTimes.delete(label);
    },
  };
}
