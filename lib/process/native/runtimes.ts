/** Recognises the language runtime of a traced process. */
import { Elf } from "./elf.ts";
import { readProc, readProcBytes } from "./libc.ts";

export type Runtime = "go" | "haskell";

/** Returns the runtime of a process, if Gyre knows it. */
export function runtimeOf(pid: number): Runtime | undefined {
  const file = readProcBytes(`${pid}/exe`);
  if (file.length > 0 && new Elf(file).section(".gopclntab")) return "go";
  const isHaskell = file.includes("GHC RTS") ||
    readProc(`${pid}/maps`).includes("/libHSrts");
  return isHaskell ? "haskell" : undefined;
}
