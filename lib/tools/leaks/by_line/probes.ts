/**
 * Installs the memory probes in a cluster's nodes, and collects their reports.
 * A probe is code inside a node that reports the live memory of each site,
 * which is usually a source line. Each node gets the probes of all runtimes,
 * because a wrapper script may start a program in any language.
 */
import {
  appendFileSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addToGroup } from "../../../util/group_by.ts";
import type {
  LeakyLibrary,
  NodeCommand,
  ProbedProgram,
  ProbeLine,
  Site,
  Variables,
} from "../../languages/runtime.ts";
import { all } from "../../languages/runtimes.ts";
import {
  parseProbeLine,
  PROBE_FILE,
  PROBE_VARIABLE,
} from "../../languages/shared/probe.ts";
import type { ProcessOptions } from "../../process/machine.ts";

/**
 * The live memory of one site, summed over all nodes. `objects` is 0 if the
 * probe only samples allocations.
 */
export interface Held {
  site: Site;
  objects: number;
  bytes: number;
}

/** The live memory of all nodes, by the id of its site. */
export type Live = Readonly<Record<string, Held>>;

/** The libraries that are known to keep callbacks forever. */
export const LEAKY_LIBRARIES: readonly LeakyLibrary[] = all("probe")
  .flatMap((probe) => probe.leakyLibrary ?? []);

/** Returns the library whose leaking function a site has called, if any. */
export function leakyLibraryOf({ calls = "" }: Site): LeakyLibrary | undefined {
  return LEAKY_LIBRARIES.find((library) => library.calls.test(calls));
}

/** Returns a key that is equal for equal sites. */
export function idOf(site: Site): string {
  const { file, line, name, calls, unit, dependency, variable } = site;
  return [file, line, name, calls, unit, dependency, variable].join("\t");
}

/**
 * Drops the called function from a site, so that all allocations of a source
 * line share one id. Calls into a dependency or a leaky library stay apart.
 */
function mergeCalls(site: Site): Site {
  if (site.dependency || leakyLibraryOf(site)) return site;
  const { calls: _, ...withoutCalls } = site;
  return withoutCalls;
}

/** The probes of one cluster, and their latest reports. */
export class Probes {
  /** The memory that the probes have reported since the latest request. */
  live: Record<string, Held> = {};
  /**
   * For each node, the runtimes whose probes have answered the latest request.
   */
  readonly reported: Map<string, string[]> = new Map();
  /** The last error that a probe has reported since the latest request. */
  failure: string | undefined;
  /**
   * The command that starts a node: the user's command, or a probe's wrapper
   * for it.
   */
  readonly command: NodeCommand;
  /**
   * The folder for the probes' files. Without permissions, Deno loads a probe
   * only by its real path, and on macOS `TMPDIR` contains a symbolic link.
   */
  readonly #folder: string = realpathSync(
    mkdtempSync(join(tmpdir(), "gyre-probes-")),
  );
  readonly #requestFile: string = join(this.#folder, PROBE_FILE);
  /** Each of these adds the variables that make a runtime load its probe. */
  readonly #loaders: ((env: Variables) => Variables)[];

  constructor(program: ProbedProgram) {
    writeFileSync(this.#requestFile, "");
    this.#loaders = all("probe")
      .flatMap((probe) => probe.install?.(this.#folder, program) ?? []);
    const wrappers = all("probe")
      .flatMap((probe) => probe.wrap?.(this.#folder, program) ?? []);
    this.command = wrappers[0] ?? program;
  }

  /** Returns the options for a node's process. */
  optionsFor(node: string): ProcessOptions["probe"] {
    const readers = [
      parseProbeLine,
      ...all("probe").flatMap((probe) => probe.reader?.() ?? []),
    ];
    return {
      variables: (env) => this.#addVariables(env),
      takes: (text) => {
        // Each reader must see each line, because a report may span several.
        const [parsed] = readers.flatMap((read) => read(text) ?? []);
        if (parsed === undefined) return false;
        this.#record(node, parsed);
        return true;
      },
    };
  }

  #addVariables(userEnv: Variables): Variables {
    let env: Variables = { ...userEnv, [PROBE_VARIABLE]: this.#requestFile };
    for (const load of this.#loaders) env = load(env);
    return env;
  }

  #record(node: string, line: ProbeLine): void {
    if ("site" in line) this.add(line.site, line.objects, line.bytes);
    if ("end" in line) addToGroup(this.reported, node, line.end);
    if ("failed" in line) this.failure = line.failed;
  }

  /**
   * Clears the previous reports, and requests new ones by appending to the file
   * that probes poll.
   */
  requestReports(): void {
    this.live = {};
    this.reported.clear();
    this.failure = undefined;
    appendFileSync(this.#requestFile, ".");
  }

  /** Adds memory to a site of `live`. */
  add(reported: Site, objects: number, bytes: number): void {
    const holdsMemory = bytes > 0; // false for a garbled report's NaN, too
    if (!holdsMemory) return;
    const site = mergeCalls(reported);
    const id = idOf(site);
    const held = this.live[id] ?? { site, objects: 0, bytes: 0 };
    this.live[id] = held;
    held.objects += objects;
    held.bytes += bytes;
  }

  /** Removes the probes' files. */
  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
