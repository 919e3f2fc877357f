/** The code that Gyre adds to a Python node breaks none of the programs in `fixtures/python_styles/`. */
import { assert, assertEquals } from "@std/assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readdirSync } from "node:fs";
import { basename, delimiter } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import {
  installPauses,
  readReport,
} from "../../../../lib/tools/languages/python/pauses.ts";
import { installModules } from "../../../../lib/tools/languages/python/probe.ts";
import type { Variables } from "../../../../lib/tools/languages/runtime.ts";
import {
  REAL_TIME_VARIABLE,
  REPORTS_VARIABLE,
} from "../../../../lib/tools/languages/shared/observer.ts";
import {
  parseProbeLine,
  PROBE_VARIABLE,
} from "../../../../lib/tools/languages/shared/probe.ts";
import { byForm } from "../../../support/form.ts";
import { Project } from "../../../support/source_project.ts";
import {
  installGevent,
  MINORS,
  provideEnvironment,
} from "../../../support/languages/versions.ts";

const FOLDER = fileURLToPath(
  new URL("../../../fixtures/python_styles/", import.meta.url),
);
const STYLES = readdirSync(FOLDER)
  .filter((name) => !["README.md", "node.py", "__pycache__"].includes(name));
const UNCHECKED = /^# unchecked: (.*?)(?: before 3\.(\d+))?$/m;
/** Matches the races that a pass names, except those that no pause can reach. */
const UNPAUSED_RACES = /races (?!inside libraries).*?(?= \()/g;
const SEEDS = byForm(4, 20);
/** The short form searches the styles that leave races unchecked. Chance decides in real time whether they report that. */
const SEARCHED = byForm([
  "redirected_stderr.py",
  "signal_handlers.py",
  "uses_locals.py",
], STYLES);
const REQUESTS = 40;
/** A program that is still running after this time is stuck. */
const LIMIT_MS = 120_000;
const IS_CI = !["false", "0", ""].includes(process.env["CI"] ?? "");

/** A copy of one program, and the version of Python that runs it. */
class Style extends Project {
  readonly main: string;
  readonly env: Record<string, string>;

  constructor(name: string, environment: string) {
    super({ "requests": "1" });
    const isFolder = !name.endsWith(".py");
    this.main = isFolder ? "main.py" : name;
    cpSync(FOLDER + name, this.path(isFolder ? "" : name), { recursive: true });
    cpSync(`${FOLDER}node.py`, this.path("node.py"));
    mkdirSync(this.path("reports"));
    this.env = {
      PATH: [`${environment}/bin`, process.env["PATH"]].join(delimiter),
    };
  }

  /** Whether the probe's reports can arrive. */
  get keepsStderr(): boolean {
    return !this.read(this.main).includes("os.dup2(");
  }

  /** The races that a pass must name as unchecked. */
  uncheckedIn(minor: number): string[] {
    const inVersion = RegExp(`^# unchecked in 3\\.${minor}: (.*)`, "m");
    const [, ownRaces] = inVersion.exec(this.read(this.main)) ?? [];
    if (ownRaces !== undefined) return [ownRaces];
    const [, races, limit = Infinity] = UNCHECKED.exec(this.read(this.main)) ??
      [];
    return races !== undefined && minor < Number(limit) ? [races] : [];
  }

  /** Returns the variables for each kind of code that Gyre adds. */
  additions(): Record<string, Variables> {
    const folder = this.path("..");
    const modules = installModules(folder)({});
    const atEachLine = { seed: 1, share: 1, maxMs: 2 };
    const observer = {
      ...modules,
      [REPORTS_VARIABLE]: this.path("reports"),
      [REAL_TIME_VARIABLE]: "1",
    };
    const withPauses = installPauses(folder);
    return {
      ...byForm({}, { "nothing": {}, "the observer": observer }),
      "pauses": withPauses({}, atEachLine),
      "the observer and pauses": withPauses(observer, atEachLine),
      "the probe": { ...modules, [PROBE_VARIABLE]: this.path("requests") },
    };
  }
}

function requestLine(id: number): string {
  const body = { type: "generate", msg_id: id };
  return `${JSON.stringify({ src: "c1", dest: "n0", body })}\n`;
}

/**
 * Sends a burst of requests in real time. Each must get its own id, and the exit must be clean.
 *
 * @returns Whether the node has reported that it left out pauses.
 */
async function assertServes(
  style: Style,
  addition: string,
  variables: Variables,
): Promise<boolean> {
  const child = spawn("python3", [style.main], {
    cwd: style.folder,
    env: { ...style.env, ...variables },
    timeout: LIMIT_MS,
  });
  const closed = once(child, "close");
  const lines: string[] = [];
  const log: string[] = [];
  let hasGap = false;
  const probed = Promise.withResolvers<void>();
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  createInterface(child.stderr).on("line", (line) => {
    const report = parseProbeLine(line);
    if (report && "end" in report) probed.resolve();
    hasGap ||= "gap" in (readReport(line) ?? {});
    if (!line.startsWith("gyre-")) log.push(line);
  });
  child.stdin.on("error", () => {}); // The exit code shows a crash.
  const requests = Array.from({ length: REQUESTS }, (_, id) => requestLine(id));
  child.stdin.write(requests.slice(0, REQUESTS / 2).join(""));
  if (variables[PROBE_VARIABLE] && style.keepsStderr) {
    await Promise.race([probed.promise, closed]);
  }
  child.stdin.end(requests.slice(REQUESTS / 2).join(""));
  const [code] = await closed;
  const evidence = [`with ${addition}:`, ...log, ...lines].join("\n");
  assertEquals(code, 0, evidence);
  assert(!log.some((line) => /Traceback|Error/.test(line)), evidence);
  assertEquals(lines.length, REQUESTS, evidence);
  const ids = lines.map((line) => JSON.parse(line).body.id);
  assertEquals(new Set(ids).size, REQUESTS, evidence);
  return hasGap;
}

async function assertPassesSearch(style: Style, minor: number): Promise<void> {
  const { code, stdout, stderr } = await style.gyre(
    `sim 2 --bin ${style.main} --node-count 1 --seeds ${SEEDS} --shrink-seconds 0`,
    style.env,
  );
  assertEquals(code, 0, stdout + stderr);
  const named = stdout.match(UNPAUSED_RACES) ?? [];
  assertEquals([...named], style.uncheckedIn(minor), stdout);
}

for (const minor of byForm([9], MINORS)) {
  const environment = await provideEnvironment(minor);
  if (environment === undefined) {
    const advice =
      `Python 3.${minor} is missing: put python3.${minor} or micromamba on the PATH`;
    Deno.test({
      name: advice,
      ignore: !IS_CI,
      fn: () => Promise.reject(new Error(advice)),
    });
    continue;
  }
  await installGevent(environment);
  for (const name of STYLES) {
    const title = `Python 3.${minor}: ${basename(name, ".py")}`;
    Deno.test(
      `${title} passes a search, which names the pauses that it left out`,
      { ignore: !SEARCHED.includes(name) },
      async () => {
        using style = new Style(name, environment);
        await assertPassesSearch(style, minor);
      },
    );

    Deno.test(`${title} works with each of Gyre's additions`, async () => {
      using style = new Style(name, environment);
      const runs = Object.entries(style.additions())
        .map(([addition, env]) => assertServes(style, addition, env));
      await Promise.allSettled(runs); // The folder must outlive all of them.
      const hasGap = (await Promise.all(runs)).includes(true);
      assert(
        !hasGap || style.uncheckedIn(minor).length > 0,
        "the node has reported a gap in its pauses, but its comments name none",
      );
    });
  }
}
