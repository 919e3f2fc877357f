/** Writes the reports of Gyre's JavaScript observer for nodes that run inside this process. It doesn't report blocked handlers. */
import { join } from "node:path";
import { javascript } from "../../lib/tools/languages/javascript/javascript.ts";
import type { RawReport } from "../../lib/tools/languages/javascript/report.ts";
import type { ProcessOptions } from "../../lib/tools/process/machine.ts";
import { type EndCount, startCount } from "./counters.ts";

interface Watch {
  /** Returns the code to run in place of a file's. */
  loads(file: string, code: string): string;
  wrote(text: string): void;
}

let loaded = 0;

export class ScriptObserver {
  /** The reports by their folders. */
  readonly #reports = new Map<string, RawReport>();
  #endCount: EndCount | undefined;

  /** Observes one process. */
  watch({ reports: folder }: ProcessOptions): Watch {
    this.#endCount ??= startCount();
    const writes: [number, string][] = [];
    const report: RawReport = {
      runtime: javascript.name,
      writes,
      stacks: [],
      scripts: [],
      isMapped: false,
    };
    this.#reports.set(folder!, report);
    const indices = new Map<string, number>();
    return {
      loads: (file, code) => {
        // V8 would take the same code from its cache, without new counters.
        const padded = code + " ".repeat(++loaded);
        const script = {
          scriptId: `${loaded}`,
          file,
          code: padded,
          mapUrl: "",
        };
        report.scripts.push(script);
        return script.code;
      },
      wrote(text) {
        const calls = currentCalls();
        const stack = calls.join();
        if (!indices.has(stack)) {
          indices.set(stack, report.stacks.length);
          report.stacks.push(calls);
        }
        writes.push([indices.get(stack)!, text]);
      },
    };
  }

  /** Writes the reports of all processes so far, which must end together. */
  async report(): Promise<void> {
    const endCount = this.#endCount;
    const reports = [...this.#reports];
    this.#reports.clear();
    this.#endCount = undefined;
    const scripts = await endCount?.() ?? [];
    // The latest scripts are those of this run, in the order of their loading.
    const counted = scripts.filter(({ url }) => url.endsWith(".cjs"))
      .sort((a, b) => Number(a.scriptId) - Number(b.scriptId));
    for (const [folder, report] of reports.reverse()) {
      const scripts = report.scripts.toReversed().map(({ scriptId }) => ({
        scriptId,
        functions: counted.pop()?.functions ?? [],
      }));
      report.coverage = { periods: [{ scripts }], cuts: [] };
      Deno.writeTextFileSync(join(folder, "0.json"), JSON.stringify(report));
    }
  }
}

/** The types of Deno 2.7 lack V8's API for stacks. */
const v8Error = Error as unknown as {
  stackTraceLimit: number;
  prepareStackTrace(error: Error, calls: NodeJS.CallSite[]): unknown;
};

/** Returns the calls in the node's files. */
function currentCalls(): RawReport["stacks"][number] {
  const { prepareStackTrace, stackTraceLimit } = v8Error;
  // A varying number of the event loop's calls come before the asynchronous ones.
  v8Error.stackTraceLimit = Infinity;
  v8Error.prepareStackTrace = (_, calls) => calls;
  const calls = new Error().stack as unknown as NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return calls.filter((call) => call.getFileName()?.endsWith(".cjs")).map((
    call,
  ) => [
    call.getFileName()!,
    call.getLineNumber()!,
    call.getColumnNumber()!,
    call.isAsync(),
  ]);
}
