/** `gyre new`: creates a project with a node, its tests and its tasks. */
import { readdirSync } from "node:fs";
import { isAbsolute, relative, resolve } from "node:path";
import process from "node:process";
import { isInside } from "../../tools/languages/shared/folders.ts";
import { type Files, writeFiles } from "../../tools/process/files.ts";
import {
  type CommandLine,
  type Flags,
  oneOf,
  runCommand,
  UsageError,
} from "../../util/command_line.ts";
import { quoted } from "../../util/shell.ts";
import { COMMANDS, type Self } from "../shared/commands.ts";
import {
  CHECKOUT,
  linkedProject,
  projectWithCopy,
  RUNTIMES,
  type Template,
} from "./project.ts";

const FLAGS = {
  runtime: {
    value: RUNTIMES.join("|"),
    help:
      "TypeScript on Deno, or type-checked JavaScript on Node.js 20 and later (default: node if you run npx gyre, otherwise deno)",
    parse: oneOf(RUNTIMES),
  },
  copy: {
    help: "give the project a copy of Gyre instead of a link to your clone",
  },
} as const satisfies Flags;

const NEW: CommandLine<typeof FLAGS> = {
  name: "gyre new",
  does: COMMANDS.new,
  about:
    "DIR must be new or empty. The project gets a copy of Gyre in DIR/gyre, so it works wherever it is cloned. The exception is a project for Deno that you create from a clone of Gyre: it links to that clone, unless you add --copy.",
  usage: ["DIR [options]"],
  flags: FLAGS,
  examples: {
    "create a project in my-node/": "my-node",
    "create a project for Node.js": "my-node --runtime node",
  },
  notes: [
    "Exit code: 0 if the project was created, 1 if not, 2 for a wrong argument.",
  ],
  positionals: true,
};

/** For the reference of options. An entry point can't export inferred types. */
export const HELP: CommandLine = NEW;

/** The commands and notes to print after a project has been created. */
const NEXT: Readonly<Record<Template, { steps: string[]; notes: string }>> = {
  deno: {
    steps: ["deno task test", "deno task sim"],
    notes:
      "Without Deno, use npx -y deno@2.9.6 in its place.\nThe node is in node.ts.",
  },
  node: {
    steps: ["npm install", "npm test", "npm run sim"],
    notes: "The node is in node.mjs.",
  },
};

/** Runs `gyre new`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  return runCommand(NEW, args, ({ values, positionals, rest }) => {
    const names = [...positionals, ...rest];
    if (!names[0]) {
      throw new UsageError("DIR is missing, as in: gyre new my-node");
    }
    if (names.length > 1) {
      throw new UsageError(`expected one DIR, got '${names.join("' '")}'`);
    }
    const { runtime = "Deno" in globalThis ? "deno" : "node" } = values;
    const dir = resolve(userDirectory(), names[0]);
    const link = runtime === "deno" && !values.copy ? CHECKOUT : undefined;
    const problem = create(
      dir,
      () =>
        link
          ? linkedProject(dir, link)
          : projectWithCopy(runtime, self.version),
    );
    if (problem !== undefined) {
      console.error(`gyre new: ${problem}`);
      return 1;
    }
    const { steps, notes } = NEXT[runtime];
    const path = relative(userDirectory(), dir) || ".";
    // The path is absolute only if it is on another Windows drive. In cmd.exe,
    // pushd changes the drive, but cd doesn't.
    const enter = `${isAbsolute(path) ? "pushd" : "cd"} ${quoted(path)}`;
    console.log(`Created ${dir}. Next:

  ${[enter, ...steps].join("\n  ")}

${notes} README.md explains the other files.

${kindText(link)}`);
    return 0;
  });
}

/** Says where a project takes Gyre from: a linked checkout, or else its copy. */
function kindText(link: string | undefined): string {
  return link
    ? `The project links to the clone ${
      resolve(link)
    }, and doesn't work without it.
For a project that works wherever it is cloned, create one with --copy.`
    : `The project has its own copy of Gyre in gyre/.
Commit that folder, and the project works wherever it is cloned.`;
}

/**
 * Returns the directory in which the user typed the command. `deno task`
 * changes to the checkout's root, and saves the original directory in
 * `INIT_CWD`.
 */
function userDirectory(): string {
  const cwd = process.cwd();
  const isInRoot = CHECKOUT !== undefined && relative(CHECKOUT, cwd) === "";
  return isInRoot ? process.env["INIT_CWD"] ?? cwd : cwd;
}

/** Creates the project, or returns why it can't. */
function create(dir: string, files: () => Files): string | undefined {
  if (CHECKOUT !== undefined && isInside(CHECKOUT, dir)) {
    return `${dir} is inside Gyre's clone: choose a directory beside it, such as ../my-node`;
  }
  try {
    if (contents(dir).length > 0) {
      return `${dir} is not empty: choose another directory, or empty it first`;
    }
    writeFiles(dir, files());
    return undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === "ENOTDIR" || code === "EEXIST"
      ? `${dir} is not a directory: choose another name`
      : `can't create ${dir}: ${message}`;
  }
}

/** Returns the names in a directory; none if it does not exist. */
function contents(dir: string): string[] {
  try {
    return readdirSync(dir);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}
