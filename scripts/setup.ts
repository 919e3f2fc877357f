/**
 * Installs `@std/streams` and `@std/assert` in `vendor/`: from JSR if it can be
 * reached, otherwise Gyre's stand-ins, in the layout that Deno expects. It prints
 * a line when it changes something. With stand-ins, each later run tries JSR again.
 * The other tasks pass `--no-wait`, which skips that once a try has been slow to fail.
 * Then it downloads the npm packages of the tools.
 *
 * The argument names a project that links to Gyre, because Deno then looks in that
 * project's `vendor/`. This file imports nothing from JSR, so it runs everywhere.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { basename, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import config from "../deno.json" with { type: "json" };
import { fetchPackages } from "./packages.ts";

const PROBE_TIMEOUT_MS = 4000;
/** A try that takes longer to fail is slow. */
const SLOW_MS = 1000;
const mayWait = !Deno.args.includes("--no-wait");
const [dir] = Deno.args.filter((arg) => arg !== "--no-wait");
if (dir !== undefined && /^\p{Pd}/u.test(dir)) {
  console.error(`setup: there is no option '${dir}': run deno task setup`);
  Deno.exit(2);
}
const root = dir === undefined
  ? new URL("../", import.meta.url)
  : pathToFileURL(resolve(dir) + "/");
const vendor = new URL("vendor/", root);
/** Describes the contents of `vendor/`. It is written last, so an interrupted run has none. */
const marker = new URL("INSTALLED", vendor);
/** Exists if JSR has been slow to fail. */
const slowMarker = new URL("SLOW_REGISTRY", vendor);
/** The registry that Deno uses. */
const jsr = new URL(
  (Deno.env.get("JSR_URL") || "https://jsr.io").replace(/\/*$/, "/"),
);

/**
 * Deno's names for the registry's folder in `vendor/`, such as `jsr.io/`. Its versions
 * differ in how they write a port: `http_localhost_port_80/` or `http_localhost_80/`.
 */
const registryFolders = new Set(["_port_", "_"].map((colon) => {
  const scheme = jsr.protocol === "https:" ? "" : "http_";
  return scheme + jsr.host.replace(":", colon) + jsr.pathname;
}));

/** The exports that Gyre uses of each package, and their stand-ins. */
const STANDINS = {
  "@std/streams": {
    "./text-line-stream": "../lib/core/stdio/text_line_stream.ts",
  },
  "@std/assert": { ".": "./standins/assert.ts" },
};
type Name = keyof typeof STANDINS;
const names = Object.keys(STANDINS) as Name[];

/** Returns the specifier of a package. A project may pin an older version than the clone. */
function specifierOf(name: Name): string {
  // The project's file may have comments, so it isn't parsed.
  const file = new URL("deno.json", root);
  const text = existsSync(file) ? Deno.readTextFileSync(file) : "";
  const pinned = RegExp(`"(jsr:${name}@\\d+\\.\\d+\\.\\d+)"`).exec(text);
  return pinned?.[1] ?? config.imports[name];
}

function versionOf(name: Name): string {
  return specifierOf(name).split("@").at(-1)!;
}

function sha256(bytes: Uint8Array | string): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/** Throws unless JSR answers and has the version that `deno.json` pins. */
async function probe(name: Name): Promise<void> {
  const response = await fetch(new URL(`${name}/meta.json`, jsr), {
    signal: AbortSignal.timeout(PROBE_TIMEOUT_MS),
  });
  if (!response.ok) throw new Error(`status ${response.status}`);
  const meta = await response.json(); // throws at a captive portal's HTML
  if (!meta.versions?.[versionOf(name)]) {
    throw new Error(`it has no ${name}@${versionOf(name)}`);
  }
}

/** Lets Deno fetch the real packages into `vendor/`. */
async function install(): Promise<void> {
  // By their full names: the command line knows nothing of the import map.
  const specifiers = names.flatMap((name) =>
    Object.keys(STANDINS[name]).map((path) => specifierOf(name) + path.slice(1))
  );
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["cache", "--quiet", ...specifiers],
    cwd: fileURLToPath(root),
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "null",
    stderr: "piped",
  }).output();
  if (!success) {
    throw new Error(new TextDecoder().decode(stderr).trim().split("\n")[0]);
  }
}

/** Lays out one stand-in in `vendor/` as JSR would: metadata, then sources. */
function layOut(folder: string, name: Name): void {
  const version = versionOf(name);
  const dir = new URL(`${folder}${name}/`, vendor);
  Deno.mkdirSync(new URL(`${version}/`, dir), { recursive: true });
  const manifest: Record<string, { size: number; checksum: string }> = {};
  const exports: Record<string, string> = {};
  for (const [path, source] of Object.entries(STANDINS[name])) {
    const bytes = Deno.readFileSync(new URL(source, import.meta.url));
    const file = basename(source);
    const checksum = `sha256-${sha256(bytes)}`;
    manifest[`/${file}`] = { size: bytes.length, checksum };
    exports[path] = `./${file}`;
    Deno.writeFileSync(new URL(`${version}/${file}`, dir), bytes);
  }
  const [scope, short] = name.slice(1).split("/");
  const versions = { [version]: {} };
  const writeJson = (file: string, value: unknown) =>
    Deno.writeTextFileSync(new URL(file, dir), JSON.stringify(value));
  writeJson("meta.json", { scope, name: short, latest: version, versions });
  writeJson(`${version}_meta.json`, { manifest, exports });
}

/** Empties `vendor/`, fills it and marks it. */
async function refill(
  mark: string,
  fill: () => Promise<void> | void,
): Promise<void> {
  try {
    // Deno would take the files of an earlier run for the new ones.
    Deno.removeSync(vendor, { recursive: true });
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
  await fill();
  Deno.mkdirSync(vendor, { recursive: true }); // a file: registry needs none
  Deno.writeTextFileSync(marker, mark);
}

/** Returns the innermost cause in an error message of Deno. */
function reason(error: Error): string {
  const { message } = (error.cause ?? error) as Error;
  return message.split(": ").at(-1)!;
}

/** Returns the marker's text, if there is one. */
function installed(): string | undefined {
  try {
    return Deno.readTextFileSync(marker);
  } catch {
    return undefined;
  }
}

const fromJsr = `JSR ${jsr} ${names.map((name) => specifierOf(name))}`;
const standins = `stand-ins ${[...registryFolders]} ${
  names.flatMap((name) => [
    specifierOf(name),
    ...Object.values(STANDINS[name]).map((file) =>
      sha256(Deno.readFileSync(new URL(file, import.meta.url)))
    ),
  ])
}`;
const keepsStandins = !mayWait && installed() === standins &&
  existsSync(slowMarker);
if (installed() !== fromJsr && !keepsStandins) {
  const startedAt = performance.now();
  try {
    await Promise.all(names.map(probe));
    await refill(fromJsr, install);
    console.error(`setup: ${names.join(" and ")} from ${jsr}`);
  } catch (error) {
    const wasSlow = performance.now() - startedAt > SLOW_MS;
    if (installed() !== standins) {
      await refill(standins, () => {
        for (const folder of registryFolders) {
          for (const name of names) layOut(folder, name);
        }
      });
      console.error(
        `setup: ${names.join(" and ")} can't be had from ${jsr} (${
          reason(error as Error)
        }): using stand-ins`,
      );
    }
    if (wasSlow) Deno.writeTextFileSync(slowMarker, "");
  }
}

// A project's task `gyre` runs the clone's `main.ts`, which uses the clone's `vendor/`.
const cloneMarker = new URL("../vendor/INSTALLED", import.meta.url);
if (dir !== undefined && !existsSync(cloneMarker)) {
  const script = fileURLToPath(import.meta.url);
  await new Deno.Command(Deno.execPath(), {
    args: ["run", "--no-config", "--quiet", "-A", script, "--no-wait"],
    stdin: "null",
  }).output();
}
await fetchPackages(mayWait);
