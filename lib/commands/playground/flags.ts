/** The command line of `gyre playground`. */
import {
  type CommandLine,
  type Flags,
  nonEmpty,
  numberIn,
} from "../../util/command_line.ts";
import { COMMANDS } from "../commands.ts";

const FLAGS = {
  port: {
    value: "N",
    help: "the port on 127.0.0.1; 0 picks a free one",
    default: 8017,
    parse: numberIn({ min: 0, max: 65_535 }),
  },
  build: { help: "write the page to a file, and don't serve it" },
  output: {
    value: "FILE",
    help:
      "write the page to FILE (default with --build: playground.html, or dist/playground.html if you run Gyre from a clone)",
    parse: nonEmpty,
  },
} as const satisfies Flags;

/** The syntax and help of `gyre playground`. */
export const PLAYGROUND: CommandLine<typeof FLAGS> = {
  name: "gyre playground",
  does: COMMANDS.playground,
  about:
    "The playground is one page that needs no network. It also opens from a file.",
  flags: FLAGS,
  examples: {
    "serve the playground": "",
    "save the playground as one file": "--output page.html",
  },
  groups: {
    "Serving the page": ["port"],
    "Saving the page": ["build", "output"],
  },
  notes: [
    "Exit code: 1 if it can't write or serve the page, 2 for a wrong option.",
  ],
};
