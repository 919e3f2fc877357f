/**
 * Gives each test a time limit, so that a test that hangs fails under its own
 * name. The runners pass this file to `deno test --preload`. A test may set a
 * `timeout` of its own. Deno 2.7 ignores both.
 */

/** The default is far more than any fast or slow test needs, even on a busy machine. */
const LIMIT_MS = 1000 * Number(Deno.env.get("GYRE_TEST_SECONDS") ?? 300);
/** The tests in such a file may take many minutes, so only the limit of their check applies. */
const SYSTEM_FILE = /\.system\.ts:/;
/** The property of a test function that tells Deno where the test is. */
const LOCATION = Symbol.for("Deno.test.location");

/** Combines the arguments of any form of `Deno.test`. */
function definitionOf(args: readonly unknown[]): Deno.TestDefinition {
  const parts = args.map((arg) => {
    if (typeof arg === "string") return { name: arg };
    return typeof arg === "function" ? { fn: arg } : arg;
  });
  return Object.assign({}, ...parts);
}

/** Returns the line that registers a test. A test file counts more than a helper that it calls. */
function locationOfCaller(): string | undefined {
  const places = new Error().stack?.match(/file:\S+:\d+:\d+/g) ?? [];
  const callers = places.filter((place) => !place.startsWith(import.meta.url));
  const isTestFile = (place: string) =>
    /[._](test|slow|system)\.ts:/.test(place);
  return callers.find(isTestFile) ?? callers[0];
}

Object.assign(Deno, {
  test: new Proxy(Deno.test, {
    apply(register, _this, args: unknown[]): void {
      const { fn, ...options } = definitionOf(args);
      const location = locationOfCaller();
      const limit = SYSTEM_FILE.test(location ?? "")
        ? {}
        : { timeout: LIMIT_MS };
      // Several tests may share a function, but each has its own location.
      const located = Object.assign(fn.bind(undefined), {
        [LOCATION]: location,
      });
      register({ ...limit, ...options, fn: located });
    },
  }),
});
