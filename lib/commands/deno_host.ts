/** The parts of `gyre` that are specific to Deno: compiled binaries, permissions, and loading the probe of `gyre leaks`. */
import type { Self } from "./commands.ts";
import type { Host } from "./dispatcher.ts";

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

/** Describes `gyre` in a checkout, or in a binary. */
export function denoHost(main: ImportMeta, version: string): Host {
  return {
    version,
    main: main.url,
    self: () => describeSelf(main.filename ?? main.url),
    hasVariable: (variable) =>
      isGranted({ name: "env", variable }) && Deno.env.has(variable),
    beforeCommand: (name) => beforeCommand(name, main),
    beforeNode,
  };
}

function describeSelf(script: string): Omit<Self, "version"> {
  const file = Deno.execPath();
  if (Deno.build.standalone) return { typed: ["gyre"], file, args: [] };
  const args = ["run", "-A", script];
  // The script of `deno task install` sets this variable.
  const typed = Deno.env.has("GYRE_INSTALLED") ? ["gyre"] : ["deno", ...args];
  return { typed, file, args };
}

/**
 * Prints an error and returns an exit code if the command's module can't be
 * loaded. Missing permissions are fine on a terminal, where Deno prompts for
 * them.
 */
function beforeCommand(name: string, main: ImportMeta): number | undefined {
  if (Deno.build.standalone) {
    // `deno task compile` bundles everything into JavaScript. A TypeScript
    // entry point means a plain `deno compile`, which leaves out the commands.
    return main.url.endsWith(".ts")
      ? reportPlainBinary(`has no command '${name}'`)
      : undefined;
  }
  // A remote module has no folder, and needs no permission to read one.
  const canLoad = main.dirname === undefined ||
    isGranted({ name: "read", path: main.dirname });
  if (canLoad || Deno.stdin.isTerminal()) return undefined;
  console.error(
    `gyre: the command '${name}' needs permissions: use deno run -A, or deno task gyre ${name}`,
  );
  return 2;
}

/** Prints what the binary of a plain `deno compile` can't do, and returns the exit code. */
function reportPlainBinary(limitation: string): number {
  console.error(
    `gyre: this binary ${limitation}, as deno compile alone built it: run deno task compile, and use dist/gyre`,
  );
  return 2;
}

/**
 * Loads the probe if `gyre leaks` asks for it, and then gives up all permissions. A node
 * needs none, except for the files of `--journal`.
 *
 * @returns An exit code if the node can't run.
 */
async function beforeNode(
  args: readonly string[],
): Promise<number | undefined> {
  const journal = findJournal(args);
  if (Deno.build.standalone) {
    if (journal && !isGranted({ name: "write", path: journal })) {
      return reportPlainBinary("may not write the files of --journal");
    }
    const canLoadProbe = isGranted({ name: "env" }) &&
      isGranted({ name: "read" });
    if (canLoadProbe) await loadProbe();
  }
  for (const name of PERMISSIONS) {
    const isForJournal = journal && (name === "read" || name === "write");
    if (!isForJournal) Deno.permissions.revokeSync({ name });
  }
  return undefined;
}

/** Returns the folder in `--journal DIR` or `--journal=DIR`. */
function findJournal(args: readonly string[]): string | undefined {
  for (const [index, arg] of args.entries()) {
    if (arg === "--journal") return args[index + 1];
    if (arg.startsWith("--journal=")) return arg.slice("--journal=".length);
  }
  return undefined;
}

function isGranted(permission: Deno.PermissionDescriptor): boolean {
  return Deno.permissions.querySync(permission).state === "granted";
}

/**
 * Loads the probe of `gyre leaks`. `deno run` loads it through `NODE_OPTIONS`,
 * but a compiled binary ignores that variable.
 */
async function loadProbe(): Promise<void> {
  // The probe is in the same folder as the file from which it reads requests.
  const requestFile = Deno.env.get("GYRE_PROBE");
  if (!requestFile) return;
  const { createRequire } = await import("node:module");
  const probeFile = requestFile.replace(/\w+$/, "gyre_probe.cjs");
  const code = Deno.readTextFileSync(probeFile);
  // The probe is a CommonJS module, so it expects a function `require`.
  const runProbe = new Function("require", code);
  runProbe(createRequire(requestFile));
}
