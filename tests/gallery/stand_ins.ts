/** The gallery's import map puts this file in place of the modules that start programs. */
import type { InterpretedScript } from "../../lib/tools/process/interpreters.ts";
import type { Machine } from "../../lib/tools/process/machine.ts";
import { scriptMachine } from "./script_machine.ts";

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
