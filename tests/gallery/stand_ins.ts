/** The gallery's import map puts this file in place of the modules that start programs, or limit real time. */
import type { InterpretedScript } from "../../lib/tools/process/interpreters.ts";
import type { Machine } from "../../lib/tools/process/machine.ts";
import { scriptMachine } from "./script_machine.ts";

/** Even a busy machine plays all seeds, so that the output has the same count. */
export const LAST_START_MS = 240_000;
export const DEADLINE_MS = LAST_START_MS;

export const realMachine: () => Machine = scriptMachine;

export function openMachine(): Promise<Machine> {
  return Promise.resolve(scriptMachine());
}

export function lackOfNative(): Promise<undefined> {
  return Promise.resolve(undefined);
}

export function findInterpreter(bin: string): InterpretedScript {
  return { interpreter: "node", bin, args: [], forMaelstrom: "" };
}
