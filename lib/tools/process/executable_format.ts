/** Recognises programs that were built for another system or processor. */
import type { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import process from "node:process";

/** Processors by their number in ELF, with the names of Node.js. */
// deno-fmt-ignore
const ELF_PROCESSORS: Readonly<Record<number, string>> = {
  3: "ia32", 21: "ppc64", 22: "s390x", 40: "arm", 62: "x64", 183: "arm64", 243: "riscv64",
};
/** Programs for Linux name one of these ABIs: System V or GNU. */
const LINUX_ABIS = [0, 3];
/** The offsets of the ABI and the processor in the header of ELF. */
const ELF_OFFSETS = { abi: 7, processor: 18 };
// The first bytes of programs, in hex.
const ELF = "7f454c46";
const WINDOWS = "4d5a";
/**
 * Matches a macOS program for one processor, or a universal one. Java's classes
 * also start with "cafebabe", but not with the zeros after it.
 */
const MACH_O = /^(c[ef]faedfe|cafebabe000000)/;
/** The usual names for the ids that Node.js gives to systems and processors. */
const DISPLAY_NAMES: Readonly<Record<string, string>> = {
  linux: "Linux",
  darwin: "macOS",
  win32: "Windows",
  x64: "x86-64",
  ia32: "32-bit x86",
};
/** The shell's exit code for a file that the kernel can't start. */
const CANT_EXECUTE = 126;

/** An emulated program is ended after this long, in ms. */
const TRY_MS = 1000;

/**
 * The system and the processor that a program needs, as far as they are known.
 */
interface Target {
  system?: string;
  processor?: string;
}

const displayName = (id: string): string => DISPLAY_NAMES[id] ?? id;

/**
 * Says what a program was built for, if this machine can't run it.
 *
 * @param header The first bytes of the file.
 */
export function problemWithFormat(
  path: string,
  header: Buffer,
): string | undefined {
  const { platform, arch, env } = process;
  // A file of an unknown format, such as a script, is assumed to fit.
  const { system = platform, processor = arch } = readTarget(header);
  const describe = (neededId: string, ownId: string) => {
    const theirs = displayName(neededId);
    const ours = displayName(ownId);
    return `${path} is a program for ${theirs}, not for ${ours}: build it on this machine`;
  };
  const runsInWsl = system === "win32" && env["WSL_DISTRO_NAME"] !== undefined;
  if (runsInWsl) return undefined;
  if (system !== platform) return describe(system, platform);
  if (processor === arch || tryEmulation(path)) return undefined;
  return describe(processor, arch);
}

function readTarget(header: Buffer): Target {
  const hex = header.toString("hex");
  if (MACH_O.test(hex)) return { system: "darwin" };
  // A text may also start with the letters "MZ", but has no null byte.
  if (hex.startsWith(WINDOWS) && header.includes(0)) return { system: "win32" };
  return hex.startsWith(ELF) ? readElfTarget(header) : {};
}

function readElfTarget(header: Buffer): Target {
  // A BSD runs its own ELF programs, which would be refused as "another Unix".
  if (process.platform.endsWith("bsd")) return {};
  const isLinux = LINUX_ABIS.some((abi) => abi === header[ELF_OFFSETS.abi]);
  if (!isLinux) return { system: "another Unix" };
  const code = header[ELF_OFFSETS.processor];
  const processor = code === undefined ? undefined : ELF_PROCESSORS[code];
  return { system: "linux", processor: processor ?? "another processor" };
}

/**
 * Tries to run a program, and returns whether the kernel could start it. No
 * other check shows whether Linux has an emulator for its processor.
 */
function tryEmulation(path: string): boolean {
  const { status } = spawnSync("/bin/sh", ["-c", 'exec "$0"', path], {
    stdio: "ignore",
    timeout: TRY_MS,
    killSignal: "SIGKILL",
  });
  return status !== CANT_EXECUTE;
}
