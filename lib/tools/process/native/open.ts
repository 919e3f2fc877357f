/**
 * Checks whether this system can trace programs, and says what works otherwise.
 */
import process from "node:process";
import { fileURLToPath } from "node:url";
import { LIB_URL } from "../../util/installation.ts";
import { quoted } from "../../util/shell.ts";
import type { Variables } from "../../languages/runtime.ts";
import { wasmExample } from "../../languages/runtimes.ts";
import type { Guests } from "../guest.ts";
import { MachineError, type Pace } from "../machine.ts";
import type { TracerOptions } from "./trace_settings.ts";

type Tracer = typeof import("./traced_guests.ts");

/** An obstacle to running native programs in virtual time on this machine. */
export interface Lack {
  /** The description of the obstacle. */
  reason: string;
  /** The change that removes the obstacle. */
  step: string;
}

interface Host {
  env: Variables;
  platform: string;
  arch: string;
  versions: object;
}

let tracer: Promise<Tracer | Lack> | undefined;

/**
 * Prepares this thread for the native programs of one test.
 *
 * @param core The position of the core to use.
 * @throws {MachineError}
 */
export async function openNative(
  pace: Pace,
  options?: TracerOptions,
): Promise<Guests> {
  const loaded = await loadTracerOnce();
  if ("tracedGuests" in loaded) return loaded.tracedGuests(pace, options);
  throw new MachineError(
    `${loaded.reason}: ${loaded.step}. Or use gyre test in real time, or a program compiled to WebAssembly, ${wasmExample()}`,
  );
}

/**
 * Loads the tracer, and returns the obstacle to native programs in virtual
 * time, if there is one.
 */
export async function lackOfNative(): Promise<Lack | undefined> {
  const loaded = await loadTracerOnce();
  return "tracedGuests" in loaded ? undefined : loaded;
}

/**
 * Returns an obstacle that shows without an attempt to trace a program, if any.
 */
export function findLackOfHost(
  { env, platform, arch, versions }: Host,
): Lack | undefined {
  if (env["GYRE_NATIVE"] === "off") {
    return {
      reason: "GYRE_NATIVE=off forbids native programs in virtual time",
      step: "unset that variable",
    };
  }
  if (platform !== "linux" || arch !== "x64") {
    return {
      reason: `virtual time can't run native programs on ${platform} ${arch}`,
      step: "use Linux on x86-64, for example in CI",
    };
  }
  if (!("deno" in versions)) {
    const main = quoted(fileURLToPath(new URL("../gyre.js", LIB_URL)));
    return {
      reason: "virtual time needs Deno for native programs",
      step: `replace npx gyre with npx -y deno run -A ${main}`,
    };
  }
  return undefined;
}

/**
 * Loads glibc, and traces a trivial program. Returns the obstacle that prevents
 * this, if any.
 */
export function tryTracer(
  { loadGlibc, findRefusedCall }: Pick<Tracer, "loadGlibc" | "findRefusedCall">,
): Lack | undefined {
  try {
    loadGlibc();
  } catch (error) {
    const isForbidden = error instanceof Error && error.name === "NotCapable";
    const [need, step] = isForbidden
      ? ["more permissions", "run Deno with -A"]
      : ["glibc 2.29 or later", "use a system that has it, such as Debian 11"];
    return { reason: `virtual time needs ${need} for native programs`, step };
  }
  const refused = findRefusedCall();
  if (refused === undefined) return undefined;
  return {
    reason:
      `this system refuses ${refused}, which virtual time needs for native programs`,
    step:
      "in Docker, add --cap-add SYS_PTRACE --security-opt seccomp=unconfined",
  };
}

function loadTracerOnce(): Promise<Tracer | Lack> {
  tracer ??= loadTracer();
  return tracer;
}

async function loadTracer(): Promise<Tracer | Lack> {
  const lack = findLackOfHost(process);
  if (lack !== undefined) return lack;
  const loaded = await import("./traced_guests.ts");
  return tryTracer(loaded) ?? loaded;
}
