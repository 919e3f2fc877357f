/** Copies and builds the program of a row. */
import { cpSync, existsSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { findProgram } from "../../lib/tools/process/find_program.ts";
import { succeed } from "../../tests/support/succeed.ts";
import type { Command } from "./floor.ts";
import type { Row } from "./rows.ts";

/** A program that is ready to run. */
export interface Installed {
  /** The arguments of Gyre that name the program. They must come last. */
  args: string[];
  env: Record<string, string>;
  floor: Command;
  searchFloor: Command;
}

function plantFault(folder: string, fault: NonNullable<Row["fault"]>): void {
  const file = join(folder, fault.file);
  const text = Deno.readTextFileSync(file);
  if (!text.includes(fault.replace)) {
    throw new Error(`${fault.file} lacks '${fault.replace}'`);
  }
  Deno.writeTextFileSync(file, text.replace(fault.replace, () => fault.with));
}

/** Makes the paths of a command absolute. */
function locate(folder: string, [program, ...args]: Command): Command {
  const inFolder = (word: string): string | undefined =>
    existsSync(resolve(folder, word)) ? resolve(folder, word) : undefined;
  return [
    inFolder(program) ?? findProgram(program) ?? program,
    ...args.map((word) => inFolder(word) ?? word),
  ];
}

/** Installs a row's program in an empty folder, with the row's fault if `isFaulty`. */
export async function install(
  row: Row,
  folder: string,
  isFaulty: boolean,
): Promise<Installed> {
  const { files = ["."], program, floor = program, searchFloor = floor } = row;
  for (const file of files) {
    cpSync(join(row.folder, file), join(folder, file), { recursive: true });
  }
  if (isFaulty && row.fault) plantFault(folder, row.fault);
  if (row.build) await succeed(["sh", "-c", row.build], folder);
  const [bin, ...args] = locate(folder, program);
  return {
    args: ["--bin", bin, ...args.length > 0 ? ["--", ...args] : []],
    env: row.path ? { PATH: row.path + delimiter + Deno.env.get("PATH") } : {},
    floor: locate(folder, floor),
    searchFloor: locate(folder, searchFloor),
  };
}
