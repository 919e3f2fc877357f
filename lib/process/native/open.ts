/** Checks whether this system can trace programs, and says what works otherwise. */
import process from "node:process";
import { fileURLToPath } from "node:url";
import { LIB } from "../../util/installation.ts";
import { quoted } from "../../util/shell.ts";
import type { Guests } from "../guest.ts";
import { MachineError, type Pace } from "../machine.ts";

const INSTEAD =
  "use gyre test in real time, or a program compiled to WebAssembly, such as with GOOS=wasip1 GOARCH=wasm go build -o node.wasm";
const DENO = "deno@2.9.6";

type Tracer = typeof import("./traced_guests.ts");
let tracer: Promise<Tracer> | undefined;

/**
 * Prepares this thread for the native programs of one test.
 *
 * @param core The position of the core to use.
 * @throws {MachineError}
 */
export async function openNative(pace: Pace, core?: number): Promise<Guests> {
  tracer ??= loadTracer();
  return (await tracer).tracedGuests(pace, core);
}

/** Whether this system and runtime can run native programs in virtual time. */
export function hasNativeVirtualTime(): Promise<boolean> {
  tracer ??= loadTracer();
  return tracer.then(() => true, () => false);
}

async function loadTracer(): Promise<Tracer> {
  if (process.env["GYRE_NATIVE"] === "off") {
    throw new MachineError(
      `GYRE_NATIVE=off forbids native programs in virtual time: ${INSTEAD}`,
    );
  }
  const { platform, arch, versions } = process;
  if (platform !== "linux" || arch !== "x64") {
    throw new MachineError(
      `virtual time runs native programs only on Linux x86-64, not on ${platform} ${arch}: ${INSTEAD}`,
    );
  }
  if (!("deno" in versions)) {
    const main = quoted(fileURLToPath(new URL("../gyre.js", LIB)));
    throw new MachineError(
      `virtual time needs Deno for native programs: replace npx gyre with npx -y ${DENO} run -A ${main}`,
    );
  }
  const loaded = await import("./traced_guests.ts").catch((error) => {
    throw new MachineError(
      error.name === "NotCapable"
        ? "virtual time needs more permissions for native programs: run Deno with -A"
        : `virtual time needs glibc 2.29 or later for native programs: ${INSTEAD}`,
      { cause: error },
    );
  });
  const refused = loaded.findRefusedCall();
  if (refused === undefined) return loaded;
  throw new MachineError(
    `this system refuses ${refused}, which virtual time needs for native programs: in Docker, add --cap-add SYS_PTRACE --security-opt seccomp=unconfined; otherwise ${INSTEAD}`,
  );
}
