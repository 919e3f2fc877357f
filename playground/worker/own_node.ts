/** Loads a user's code as a module. Each simulated process loads it anew. */
import * as gyre from "../../lib/mod.ts";
import { idOf } from "../../lib/core/node/hooks.ts";
import type {
  SimulatedProcess,
  SimulationOptions,
} from "../../lib/testing/sim/mod.ts";
import { SetUpProcess } from "../../lib/testing/unit/simulated_process.ts";
import type { Failure } from "../failure.ts";
import { guardLoop } from "./loop_guard.ts";
import type { OwnConsole } from "./own_console.ts";
import { type OwnTimers, timersOf } from "./own_timers.ts";

type SetUp = SimulationOptions["setUp"];

/** The exports of the code. */
interface Exports {
  setUp?: SetUp;
  default?: SetUp;
  workload?: unknown;
}

/** The code as a function. Its arguments are those of a CommonJS module, and replacements for globals. */
type NodeCode = (
  exports: Exports,
  require: (name: string) => unknown,
  loop: typeof guardLoop,
  ...globals: unknown[]
) => void;

/** The modules that the code may import. */
const MODULES: Readonly<Record<string, unknown>> = { "@gyre/node": gyre };
/** The globals that are replaced for each process. Timers and dates follow the simulated time. */
const GLOBALS = [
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
/** The name of the code in stacks. */
const FILE = "node.ts";
/** A position in the code, as in stacks. */
const PLACE = /\bnode\.ts:(\d+):(\d+)/;
/** The start of the wall clocks, in ms. It is always the same, so that runs are repeatable. */
const BEGINNING = Date.UTC(2020, 0, 1);
/** Loads a script. Errors in it have line numbers. This copy remains when the global is removed. */
const loadScript = (globalThis as unknown as {
  importScripts: (url: string) => void;
}).importScripts;

/** An error in the user's code. */
export class CodeFailure extends Error {
  override name = "CodeFailure";
  /** The error and its position. */
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

/**
 * Loads a node's code.
 *
 * @param script A CommonJS module that exports a function, as `setUp` or as the default export.
 * @param output Gets the output of the code.
 * @throws {CodeFailure} The module can't be loaded, or exports no such function.
 */
export function loadCode(script: string, output: OwnConsole): SetUp {
  const code = functionOf(script);
  const begin: SimulatedProcess = {
    random: { fraction: () => 0 } as SimulatedProcess["random"],
    wallNow: () => 0,
    journal: { read: () => [], append: () => {}, replace: () => {} },
    show: () => {},
  };
  placed(() =>
    setUpOf(code, begin, output.of(() => undefined), timersOf(undefined))
  );
  return (node, process) => {
    const id = () => idOf(node);
    let shown = (): unknown => undefined;
    // Before `init`, the code could not use the node's id.
    process.show(() => id() === undefined ? undefined : shown());
    const { random, wallNow, journal } = process;
    const show = (fn: () => unknown) => void (shown = fn);
    const own = new SetUpProcess({ random, wallNow, journal, show });
    placed(() =>
      setUpOf(code, process, output.of(id), timersOf(node))(node, own)
    );
  };
}

/**
 * Turns the script into a function. Nothing is added before its first line, so that
 * lines keep their numbers. Its own block lets it declare the names of the arguments.
 */
function functionOf(script: string): NodeCode {
  const text =
    `gyreNode = (exports, require, $loop, ${GLOBALS}) => { "use strict"; { ${script}\n}}\n//# sourceURL=${FILE}`;
  const type = "text/javascript";
  const url = URL.createObjectURL(new Blob([text], { type }));
  const scope = globalThis as { gyreNode?: NodeCode };
  try {
    placed(() => loadScript(url));
    return scope.gyreNode!;
  } finally {
    delete scope.gyreNode;
    URL.revokeObjectURL(url);
  }
}

/** Loads the module for a process. */
function setUpOf(
  code: NodeCode,
  { random, wallNow }: SimulatedProcess,
  console: unknown,
  timers: OwnTimers,
): SetUp {
  const exports: Exports = {};
  const math = Object.create(Math, {
    random: { value: () => random.fraction() },
  });
  class ProcessDate extends Date {
    constructor(...time: [] | [number]) {
      super(...time.length === 0 ? [ProcessDate.now()] as const : time);
    }
    static override now = () => BEGINNING + Math.floor(wallNow());
  }
  const own: Record<string, unknown> = {
    Math: math,
    Date: ProcessDate,
    console,
    ...timers,
  };
  own["self"] = own["globalThis"] = scopeWith(own);
  code(exports, required, guardLoop, ...GLOBALS.map((name) => own[name]));
  const { workload } = exports;
  if (workload !== undefined && typeof workload !== "string") {
    throw new CodeFailure({
      message:
        "A workload of your own runs on the command line only: save the code as mine.ts, and run deno task sim --node mine.ts",
    });
  }
  const setUp = exports.setUp ?? exports.default;
  if (typeof setUp === "function") return setUp;
  const similar = Object.keys(exports).find((name) => /^set_?up$/i.test(name));
  throw new CodeFailure({
    message: similar
      ? `The exported function must be called setUp, not ${similar}`
      : "The code must export a function that sets a node up: export function setUp(node) { node.on(…) }",
  });
}

/** Returns the global object with replaced properties. */
function scopeWith(own: object): object {
  return new Proxy(globalThis, {
    get(scope, name) {
      const value = Reflect.get(Object.hasOwn(own, name) ? own : scope, name);
      // Functions such as `queueMicrotask` refuse another `this`. Classes have a prototype.
      const isMethod = typeof value === "function" && !("prototype" in value);
      return isMethod ? value.bind(scope) : value;
    },
  });
}

function required(name: string): unknown {
  if (Object.hasOwn(MODULES, name)) return MODULES[name];
  throw new Error(
    `Cannot import "${name}": the playground only has "@gyre/node"`,
  );
}

/** Calls a function, and adds the position in the code to its errors. */
function placed<T>(fn: () => T): T {
  try {
    return fn();
  } catch (error) {
    if (error instanceof CodeFailure) throw error;
    throw new CodeFailure(placeIn(errorText(error))!);
  }
}

/** Returns an error with its stack. */
export function errorText(error: unknown): string {
  const { stack, name, message } = (error ?? {}) as Partial<Error>;
  if (typeof stack !== "string") return String(error);
  // In some engines, the stack doesn't start with the error's message.
  return stack.startsWith(`${name}`) ? stack : `${name}: ${message}\n${stack}`;
}

/**
 * Finds the position in the node's code in an error.
 *
 * @param text The error and its stack.
 */
export function placeIn(text: string | undefined): Failure | undefined {
  if (text === undefined) return undefined;
  const message = text.split("\n")[0]!;
  const place = PLACE.exec(text);
  if (place === null) return { message };
  return { message, line: Number(place[1]), column: Number(place[2]) };
}
