/** The command line of `gyre new`. */
import {
  type CommandLine,
  type Flags,
  oneOf,
} from "../../util/command_line.ts";
import { COMMANDS } from "../commands.ts";
import { RUNTIMES } from "./project.ts";

const FLAGS = {
  runtime: {
    value: RUNTIMES.join("|"),
    help:
      "TypeScript on Deno, or type-checked JavaScript on Node.js 26 and later (default: node if you run npx gyre, otherwise deno)",
    parse: oneOf(RUNTIMES),
  },
  copy: {
    help:
      "give the project a copy of Gyre's library instead of a link to your clone",
  },
} as const satisfies Flags;

/** The syntax and help of `gyre new`. */
export const NEW: CommandLine<typeof FLAGS> = {
  name: "gyre new",
  does: COMMANDS.new,
  about:
    "DIR must be new or empty. The project gets a copy of Gyre's library in DIR/gyre, so its node and its tests work wherever it is cloned. Gyre's commands are a development dependency, which refers to a folder on this machine. The exception is a project for Deno that you create from a clone of Gyre: it links to that clone, unless you add --copy.",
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
