/**
 * Loads the user's node code as a module. Each simulated process evaluates the
 * module anew, so that processes share no variables.
 */
import * as gyre from "../../lib/mod.ts";
import { idOf } from "../../lib/core/node/hooks.ts";
import { isSpare } from "../../lib/testing/sim/cluster/spare_nodes.ts";
import type { SimulationOptions } from "../../lib/testing/sim/mod.ts";
import { SetUpProcess } from "../../lib/testing/unit/simulated_process.ts";
import { CODE_FILE, CodeFailure, locatingErrors } from "./code_failure.ts";
import { readLog } from "./log.ts";
import { guardLoop } from "./loop_guard.ts";
import { type OwnConsole, SILENT_CONSOLE } from "./own_console.ts";
import { createGlobals, OWN_GLOBALS } from "./own_globals.ts";
import { createTimers } from "./own_timers.ts";

type SetUp = SimulationOptions["setUp"];

/** Runs a script in the global scope, like a worker's `importScripts`. */
export type RunScript = (text: string) => void;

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

/**
 * Loads a node's code.
 *
 * @param script A CommonJS module that exports a function, as `setUp` or as the default export.
 * @param output Gets the output of the code.
 * @throws {CodeFailure} The module can't be loaded, or exports no such function.
 */
export function loadCode(
  script: string,
  output: OwnConsole,
  runScript: RunScript,
): SetUp {
  const code = compileAndTry(script, output, runScript);
  return (node, process) => {
    const getId = () => idOf(node);
    let getShown = (): unknown => undefined;
    // Don't call the code's `show` function before `init`, because it may use
    // the node's id.
    process.show(() => getId() === undefined ? undefined : getShown());
    const { random, wallNow, journal } = process;
    const show = (fn: () => unknown) => {
      getShown = fn;
    };
    const ownProcess = new SetUpProcess({ random, wallNow, journal, show });
    const console = isSpare(node)
      ? SILENT_CONSOLE
      : output.createConsole(getId);
    const globals = createGlobals(process, console, createTimers(node));
    locatingErrors(() => {
      const setUp = evaluate(code, globals);
      return setUp(node, ownProcess);
    });
  };
}

/**
 * Compiles the module and evaluates it once without a node, so that its errors
 * appear before the run starts.
 */
function compileAndTry(
  script: string,
  output: OwnConsole,
  runScript: RunScript,
): NodeCode {
  const globals = createGlobals(
    { random: { fraction: () => 0 }, wallNow: () => 0 },
    output.createConsole(() => undefined),
    createTimers(undefined),
  );
  output.now = () => ({ step: 0, atMs: 0 });
  try {
    const code = compile(script, runScript);
    locatingErrors(() => evaluate(code, globals));
    return code;
  } catch (error) {
    if (!(error instanceof CodeFailure)) throw error;
    const printed = readLog([], 0, output.until(0)).shown;
    throw new CodeFailure({ ...error.failure, printed });
  } finally {
    output.forgetAfter(-1); // discard all output; each process prints it again
  }
}

/**
 * Turns the script into a function. No line is added before the script, so that
 * its lines keep their numbers. The inner block lets the script declare
 * variables with the names of the parameters.
 */
function compile(script: string, runScript: RunScript): NodeCode {
  const text =
    `gyreNode = (exports, require, $loop, ${OWN_GLOBALS}) => { "use strict"; { ${script}\n}}\n//# sourceURL=${CODE_FILE}`;
  try {
    locatingErrors(() => runScript(text));
    return Reflect.get(globalThis, "gyreNode");
  } finally {
    Reflect.deleteProperty(globalThis, "gyreNode");
  }
}

/** Evaluates the module with the globals of a process, and returns its `setUp`. */
function evaluate(code: NodeCode, globals: Record<string, unknown>): SetUp {
  const exports: Exports = {};
  const values = OWN_GLOBALS.map((name) => globals[name]);
  code(exports, requireModule, guardLoop, ...values);
  const { workload } = exports;
  if (workload !== undefined && typeof workload !== "string") {
    throw new CodeFailure({
      message:
        "A workload of your own runs on the command line only: save the code as mine.ts, and run deno task sim --node mine.ts",
    });
  }
  const setUp = exports.setUp ?? exports.default;
  if (typeof setUp === "function") return setUp;
  const similar = Object.keys(exports).find((name) =>
    name !== "setUp" && /^set_?up$/i.test(name)
  );
  throw new CodeFailure({
    message: similar
      ? `The exported function must be called setUp, not ${similar}`
      : "The code must export a function that sets a node up: export function setUp(node) { node.on(…) }",
  });
}

function requireModule(name: string): unknown {
  if (name === "@gyre/node") return gyre;
  throw new Error(
    `Cannot import "${name}": the playground only has "@gyre/node"`,
  );
}
