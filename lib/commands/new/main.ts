/** `gyre new`: creates a project with a node, its tests and its tasks. */
import { readdirSync } from "node:fs";
import { isAbsolute, relative, resolve } from "node:path";
import process from "node:process";
import { isInside } from "../../tools/languages/shared/folders.ts";
import { type Files, writeFiles } from "../../tools/process/files.ts";
import { runCommand, UsageError } from "../../util/command_line.ts";
import { errorCode, errorMessage } from "../../util/describe_error.ts";
import { quoted } from "../../tools/util/shell.ts";
import type { Self } from "../commands.ts";
import { NEW } from "./flags.ts";
import { ownPackages, type Packages } from "./packages.ts";
import {
  CHECKOUT,
  linkedProject,
  projectWithCopy,
  type Runtime,
} from "./project.ts";

/** The commands and notes to print after a project has been created. */
const NEXT_STEPS: Readonly<
  Record<Runtime, { steps: string[]; notes: string }>
> = {
  deno: {
    steps: ["deno task test", "deno task sim"],
    notes:
      "Without Deno, use npx -y deno in its place.\nThe node is in node.ts.",
  },
  node: {
    steps: ["npm install", "npm test", "npm run sim"],
    notes: "The node is in node.mjs.",
  },
};

/**
 * Runs `gyre new`, and returns its exit code.
 *
 * @param providePackages Returns the packages for a project with a copy.
 */
export function main(
  args: readonly string[],
  _self: Self,
  providePackages: () => Packages = ownPackages,
): Promise<number> {
  return runCommand(NEW, args, ({ values, positionals, rest }) => {
    const name = requireOneDirectory([...positionals, ...rest]);
    const dir = resolve(userDirectory(), name);
    const ownRuntime = "Deno" in globalThis ? "deno" : "node";
    const runtime = values.runtime ?? ownRuntime;
    const prefersLink = runtime === "deno" && !values.copy;
    // If Gyre doesn't run from a checkout, every project gets a copy.
    const linkedCheckout = prefersLink ? CHECKOUT : undefined;
    const createFiles = () =>
      linkedCheckout
        ? linkedProject(dir, linkedCheckout)
        : projectWithCopy(dir, runtime, providePackages());
    const problem = writeProject(dir, createFiles);
    if (problem !== undefined) {
      console.error(`gyre new: ${problem}`);
      return 1;
    }
    const nextSteps = describeNextSteps(dir, runtime);
    const sourceOfGyre = describeSourceOfGyre(linkedCheckout);
    console.log(`${nextSteps}\n\n${sourceOfGyre}`);
    return 0;
  });
}

function requireOneDirectory(names: readonly string[]): string {
  const [name] = names;
  if (!name) throw new UsageError("DIR is missing, as in: gyre new my-node");
  if (names.length === 1) return name;
  throw new UsageError(`expected one DIR, got '${names.join("' '")}'`);
}

function describeNextSteps(dir: string, runtime: Runtime): string {
  const { steps, notes } = NEXT_STEPS[runtime];
  const path = relative(userDirectory(), dir) || ".";
  // The path is absolute only if it is on another Windows drive. In cmd.exe,
  // pushd changes the drive, but cd doesn't.
  const enter = `${isAbsolute(path) ? "pushd" : "cd"} ${quoted(path)}`;
  const commands = [enter, ...steps].map((step) => `  ${step}`).join("\n");
  return `Created ${dir}. Next:\n\n${commands}\n\n${notes} README.md explains the other files.`;
}

/** Says where a project takes Gyre from: a linked checkout, or else its copy. */
function describeSourceOfGyre(linkedCheckout: string | undefined): string {
  if (linkedCheckout === undefined) {
    return `The project has its own copy of the library in gyre/. Commit that folder, and
the node and its tests work wherever the project is cloned. Gyre's commands stay
on this machine: README.md says how to get them on another one.`;
  }
  const path = resolve(linkedCheckout);
  return `The project links to the clone ${path}, and doesn't work without it.
For a project that works wherever it is cloned, create one with --copy.`;
}

/**
 * Returns the directory in which the user typed the command. `deno task`
 * changes to the checkout's root, and saves the original directory in
 * `INIT_CWD`.
 */
function userDirectory(): string {
  const cwd = process.cwd();
  const isInRoot = CHECKOUT !== undefined && relative(CHECKOUT, cwd) === "";
  if (!isInRoot) return cwd;
  return process.env["INIT_CWD"] ?? cwd;
}

/** Writes the project's files. Returns an error message if that fails. */
function writeProject(
  dir: string,
  createFiles: () => Files,
): string | undefined {
  if (CHECKOUT !== undefined && isInside(CHECKOUT, dir)) {
    return `${dir} is inside Gyre's clone: choose a directory beside it, such as ../my-node`;
  }
  try {
    if (listDirectory(dir).length > 0) {
      return `${dir} is not empty: choose another directory, or empty it first`;
    }
    writeFiles(dir, createFiles());
    return undefined;
  } catch (error) {
    const code = errorCode(error);
    return code === "ENOTDIR" || code === "EEXIST"
      ? `${dir} is not a directory: choose another name`
      : `can't create ${dir}: ${errorMessage(error)}`;
  }
}

/** Returns the names in a directory; none if it does not exist. */
function listDirectory(dir: string): string[] {
  try {
    return readdirSync(dir);
  } catch (error) {
    if (errorCode(error) === "ENOENT") return [];
    throw error;
  }
}
