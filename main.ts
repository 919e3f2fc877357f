/** The program `gyre` on Deno: a node on stdin and stdout, or one of the commands. */
import config from "./deno.json" with { type: "json" };
import type { Self } from "./lib/commands/commands.ts";
import { dispatch } from "./lib/commands/dispatcher.ts";

const PERMISSIONS = [
  "run",
  "env",
  "read",
  "write",
  "net",
  "sys",
  "ffi",
  "import",
] as const;

/** A node needs no permissions, except for the files of `--journal`. */
function dropPermissions(): void {
  const hasJournal = Deno.args.some((arg) => arg.split("=")[0] === "--journal");
  for (const name of PERMISSIONS) {
    if (hasJournal && (name === "read" || name === "write")) continue;
    Deno.permissions.revokeSync({ name });
  }
}

/** Loads the probe of `gyre leaks`. The binary ignores `NODE_OPTIONS`, with which Deno gets it. */
async function loadProbe(): Promise<void> {
  const requests = Deno.build.standalone && Deno.env.get("GYRE_PROBE");
  if (!requests) return;
  const { createRequire } = await import("node:module");
  const path = requests.replace(/\w+$/, "gyre_probe.cjs");
  const code = Deno.readTextFileSync(path);
  new Function("require", code)(createRequire(requests));
}

function self(): Omit<Self, "version"> {
  const file = Deno.execPath();
  if (Deno.build.standalone) return { typed: ["gyre"], file, args: [] };
  const args = ["run", "-A", import.meta.filename!];
  // The script of `deno task install` sets this variable.
  const typed = Deno.env.has("GYRE_INSTALLED") ? ["gyre"] : ["deno", ...args];
  return { typed, file, args };
}

const code = await dispatch(Deno.args, {
  version: config.version,
  main: import.meta.url,
  self,
  async beforeNode() {
    // Imported here, so that the commands work in a checkout without `deno task setup`.
    const { TextLineStream } = await import("@std/streams/text-line-stream");
    await loadProbe();
    dropPermissions();
    const lines = new TextLineStream();
    return { input: Deno.stdin, lines, output: Deno.stdout };
  },
});
Deno.exit(code);
