/** Runs a program with a probe, without the rest of `gyre leaks`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import process from "node:process";
import { createInterface } from "node:readline";
import type {
  Runtime,
  Site,
  Source,
  Variables,
} from "../../../lib/tools/languages/runtime.ts";
import {
  parseProbeLine,
  PROBE_FILE,
  PROBE_VARIABLE,
} from "../../../lib/tools/languages/shared/probe.ts";

/** The program to start, and its variables. */
export interface Probed {
  bin: string;
  env: Record<string, string>;
  requests: string;
}

/** Installs a runtime's probe in a new folder below `parent`. Its name needs quotes in a shell. */
export function withProbe(
  { probe }: Runtime,
  parent: string,
  bin: string,
  { source, env = {} }: { source?: Source; env?: Variables } = {},
): Probed {
  const folder = Deno.makeTempDirSync({ dir: parent, prefix: "probe(" });
  const requests = `${folder}/${PROBE_FILE}`;
  Deno.writeTextFileSync(requests, "");
  const program = { bin, args: [], source };
  const usual = {
    PATH: process.env["PATH"],
    [PROBE_VARIABLE]: requests,
    ...env,
  };
  const variables = probe!.install?.(folder, program)(usual) ?? usual;
  return {
    bin: probe!.wrap?.(folder, program)?.bin ?? bin,
    env: variables as Record<string, string>,
    requests,
  };
}

/** Returns the sites in one report. The program prints "ready" to stderr, and then waits for input. */
export async function sitesOf(
  { bin, env, requests }: Probed,
  args: readonly string[] = [],
  read: typeof parseProbeLine = parseProbeLine,
): Promise<Site[]> {
  const child = spawn(bin, args, { env, stdio: ["pipe", "ignore", "pipe"] });
  const closed = once(child, "close");
  const sites: Site[] = [];
  const log: string[] = [];
  try {
    for await (const text of createInterface({ input: child.stderr })) {
      if (text === "ready") appendFileSync(requests, ".");
      const line = read(text);
      if (line === undefined) log.push(text);
      else if ("site" in line) sites.push(line.site);
      else if ("end" in line) return sites;
    }
    throw new Error(`the program ended without a report:\n${log.join("\n")}`);
  } finally {
    child.kill("SIGKILL");
    await closed;
  }
}
