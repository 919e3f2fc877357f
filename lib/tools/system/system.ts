/** The operating system on which Gyre runs. */
import process from "node:process";
import type { System } from "./interface.ts";
import { posix } from "./posix.ts";
import { windows } from "./windows.ts";

export const isWindows: boolean = process.platform === "win32";

export const system: System = isWindows ? windows : posix;
