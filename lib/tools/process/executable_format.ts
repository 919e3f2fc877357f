/** Recognises programs that were built for another system or processor. */
import type { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import process from "node:process";

/** Processors by their number in ELF, with the names of Node.js. */
// deno-fmt-ignore
const ELF_PROCESSORS: Readonly<Record<number, string>> = {
  3: "ia32", 21: "ppc64", 22: "s390x", 40: "arm", 62: "x64", 183: "arm64", 243: "riscv64",
};
/** The numbers of the ABIs of Linux. */
const LINUX_ABIS = [0, 3];
const MACH_O = /^(c[ef]faedfe|cafebabe000000)/;
const NAMES: Readonly<Record<string, string>> = {
  linux: "Linux",
  darwin: "macOS",
  win32: "Windows",
  x64: "x86-64",
  ia32: "32-bit x86",
};
/** The shell's exit code for a file that the kernel can't start. */
const CANT_EXECUTE = 126;

const platformName = (id: string): string => NAMES[id] ?? id;

/**
 * Says what a program was built for, if this machine can't run it.
 *
 * @param start The first bytes of the file.
 */
export function problemWithFormat(
  path: string,
  start: Buffer,
): string | undefined {
  const { platform, arch, env } = process;
  const [system = platform, processor = arch] = targetOf(start);
  const isInWsl = system === "win32" && env["WSL_DISTRO_NAME"] !== undefined;
  const isSameSystem = system === platform;
  if (isInWsl || isSameSystem && (processor === arch || isEmulated(path))) {
    return undefined;
  }
  const [its, ours] = isSameSystem ? [processor, arch] : [system, platform];
  return `${path} is a program for ${platformName(its)}, not for ${
    platformName(ours)
  }: build it on this machine`;
}

function targetOf(start: Buffer): [system?: string, processor?: string] {
  const hex = start.toString("hex");
  if (MACH_O.test(hex)) return ["darwin"];
  if (hex.startsWith("4d5a") && start.includes(0)) return ["win32"];
  if (!hex.startsWith("7f454c46") || process.platform.endsWith("bsd")) {
    return [];
  }
  if (!LINUX_ABIS.includes(start[7]!)) return ["another Unix"];
  return ["linux", ELF_PROCESSORS[start[18]!] ?? "another processor"];
}

/** Only a try shows whether Linux has an emulator for a processor. */
function isEmulated(path: string): boolean {
  const { status } = spawnSync("/bin/sh", ["-c", 'exec "$0"', path], {
    stdio: "ignore",
    timeout: 1000,
    killSignal: "SIGKILL",
  });
  return status !== CANT_EXECUTE;
}
