/** Lists the npm packages of the tools, and downloads them into Deno's cache. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../deno.json" with { type: "json" };

/**
 * The modules that import a package which is not optional, with the licences by
 * package. Set-up downloads their packages, and `@gyre/cli` names their licences.
 */
export const BUNDLED: Readonly<Record<string, Record<string, string>>> = {
  "lib/commands/picking/stated/shell_words": { "shell-quote": "MIT" },
  "lib/commands/shared/user_text": { "@exodus/bytes": "MIT" },
  "lib/tools/languages/javascript/source_map": {
    "@jridgewell/sourcemap-codec": "MIT",
  },
  "lib/tools/languages/jvm/zip": { fflate: "MIT" },
  "lib/tools/process/wasi/shim": { "@bjorn3/browser_wasi_shim": "MIT" },
  "lib/tools/report/pages/formatter": {
    "highlight.js": "BSD-3-Clause",
    marked: "MIT",
  },
  "lib/tools/modules/strip_types": { sucrase: "MIT" },
};

/** The time limits of all downloads together. */
const LIMIT_MS = { beforeTask: 20_000, onRequest: 120_000 };
const root = fileURLToPath(new URL("../", import.meta.url));
const MODULES = Object.keys(BUNDLED).map((path) => `${path}.ts`);
/** The commands of Deno that download the packages. */
const DOWNLOADS = [
  // A plain `deno test` runs the files of `test.include`.
  ["cache", "--quiet", ...MODULES, ...config.test.include],
  // The player of reports needs its own packages, and the bundler.
  ["bundle", "--quiet", "--platform=browser", "playground/replay/main.tsx"],
];

/** Returns the folder of Deno's cache. Asking `deno info` would delay every task. */
export function findCache(): string {
  const { DENO_DIR, XDG_CACHE_HOME, LOCALAPPDATA = "" } = Deno.env.toObject();
  if (DENO_DIR) return resolve(DENO_DIR);
  if (XDG_CACHE_HOME) return resolve(XDG_CACHE_HOME, "deno");
  if (Deno.build.os === "windows") return resolve(LOCALAPPDATA, "deno");
  const caches = Deno.build.os === "darwin" ? "Library/Caches" : ".cache";
  return join(homedir(), caches, "deno");
}

/** Returns a hash of all that decides which files are downloaded. */
function fingerprint(): string {
  const specifiers = MODULES.map((path) =>
    Deno.readTextFileSync(join(root, path)).match(/"npm:.*"/g)
  );
  const inputs = [
    [specifiers, config.imports, config.scopes, DOWNLOADS],
    Deno.version.deno, // it chooses the bundler's version
    Deno.env.get("NPM_CONFIG_REGISTRY"),
  ];
  return createHash("sha256").update(JSON.stringify(inputs)).digest("hex");
}

/** Runs the downloads, and returns the cause if one fails. */
async function download(
  cache: string,
  limitMs: number,
): Promise<string | undefined> {
  const signal = AbortSignal.timeout(limitMs);
  for (const args of DOWNLOADS) {
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args,
      cwd: root,
      env: { DENO_DIR: cache, NO_COLOR: "1", RUST_BACKTRACE: "0" },
      signal,
      stdin: "null",
      stdout: "null",
      stderr: "piped",
    }).output();
    if (signal.aborted) return `it took over ${limitMs / 1000} s`;
    if (success) continue;
    const [firstLine = ""] = new TextDecoder().decode(stderr).trim().split(
      "\n",
    );
    return firstLine.replace(/^error: /, "");
  }
  return undefined;
}

function writeMarker(path: string): void {
  try {
    Deno.mkdirSync(dirname(path), { recursive: true });
    Deno.writeTextFileSync(path, "");
  } catch {
    // The cache is read-only, which must not stop a task.
  }
}

/**
 * Downloads the packages, unless Deno's cache has them. A failure is only a
 * warning, because a node needs no package.
 *
 * @param mayWait Whether to try again after a failure, and with more patience.
 */
export async function fetchPackages(mayWait: boolean): Promise<void> {
  const cache = findCache();
  // The markers are among the packages, so they vanish together with them.
  const done = join(cache, "npm", `gyre-${fingerprint()}`);
  const failed = `${done}-failed`;
  if (existsSync(done) || (!mayWait && existsSync(failed))) return;
  console.error("setup: downloading the npm packages of the tools");
  const limitMs = mayWait ? LIMIT_MS.onRequest : LIMIT_MS.beforeTask;
  const cause = await download(cache, limitMs);
  writeMarker(cause === undefined ? done : failed);
  if (cause === undefined) return;
  console.error(
    `setup: the download failed (${cause}). A node runs without it. Before you test offline, run deno task setup with a network`,
  );
}
