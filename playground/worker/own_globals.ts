/**
 * Replacements for globals such as `Math` and `Date`. Each simulated process of
 * the user's code gets its own, so that runs are repeatable.
 */
import type { OwnTimers } from "./own_timers.ts";

/** The names of the replaced globals. */
export const OWN_GLOBALS = [
  "Math",
  "Date",
  "console",
  "setTimeout",
  "setInterval",
  "clearTimeout",
  "clearInterval",
  "self",
  "globalThis",
];

/** The date at which each run starts, in ms. */
const START_DATE_MS = Date.UTC(2020, 0, 1);

/** The random numbers and the wall clock of a process. */
export interface ProcessSources {
  random: { fraction(): number };
  wallNow: () => number;
}

/** Returns the values of {@linkcode OWN_GLOBALS} for a process, by name. */
export function createGlobals(
  { random, wallNow }: ProcessSources,
  console: unknown,
  timers: OwnTimers,
): Record<string, unknown> {
  class ProcessDate extends Date {
    constructor(...time: [] | [number]) {
      const args: [number] = time.length === 0 ? [ProcessDate.now()] : time;
      super(...args);
    }
    static override now = () => START_DATE_MS + Math.floor(wallNow());
  }
  const globals: Record<string, unknown> = {
    Math: Object.create(Math, { random: { value: () => random.fraction() } }),
    // `Date()` without `new` returns the date as text, but a class would throw.
    Date: new Proxy(ProcessDate, { apply: () => new ProcessDate().toString() }),
    console,
    ...timers,
  };
  const globalObject = overlayGlobalObject(globals);
  globals["self"] = globalObject;
  globals["globalThis"] = globalObject;
  return globals;
}

/** Returns a view of the global object in which some properties are replaced. */
function overlayGlobalObject(replacements: object): object {
  return new Proxy(globalThis, {
    get(scope, name) {
      const owner = Object.hasOwn(replacements, name) ? replacements : scope;
      const value = Reflect.get(owner, name);
      // Bind functions such as `queueMicrotask`, which reject the proxy as
      // `this`. Classes, which have a prototype, must stay unbound.
      const isMethod = typeof value === "function" && !("prototype" in value);
      return isMethod ? value.bind(scope) : value;
    },
  });
}
