import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import {
  type CommandHelp,
  formatHelp,
  formatHelpEntry,
} from "../../lib/util/help.ts";

const COMMAND: CommandHelp = {
  name: "brew",
  version: "1.2",
  does: "makes tea",
  examples: { "a pot": "--cups 4", "a cup": "green" },
  about: "It needs water.",
  usage: ["TEA", "--cups N"],
  lists: { None: {}, Teas: { green: "mild" }, Pots: { iron: "heavy" } },
  flags: {
    cups: { value: "N", short: "c", help: "how many", default: 1 },
    milk: { help: "add milk" },
    secret: {},
  },
  groups: { Amounts: ["cups"] },
  common: ["milk"],
  notes: ["Enjoy."],
};

const OPENING = `brew 1.2: makes tea

Examples:
  brew --cups 4  # a pot
  brew green     # a cup`;

Deno.test("help: --help shows all forms, lists, groups and notes", () => {
  assertEquals(
    formatHelp(COMMAND),
    `${OPENING}

It needs water.

Usage: brew TEA
       brew --cups N

Teas:
  green                 mild

Pots:
  iron                  heavy

Amounts:
  -c, --cups N          how many (default 1)

Other options:
  --milk                add milk
  -h, --help            show a summary (-h), or all options (--help)

Enjoy.`,
  );
});

Deno.test("help: -h shows the first form, the first list and the common flags", () => {
  assertEquals(
    formatHelp(COMMAND, ["-h"]),
    `${OPENING}

Usage: brew TEA

Teas:
  green                 mild

Options:
  --milk                add milk

Run 'brew --help' for all options and details.`,
  );
});

Deno.test("help: a part without contents is left out", () => {
  const bare = { name: "brew", does: "", flags: {} };
  const start = "brew\n\nUsage: brew [options]\n\n";
  assertEquals(
    formatHelp(bare, ["-h"]),
    `${start}Run 'brew --help' for all options and details.`,
  );
  assertEquals(
    formatHelp(bare),
    `${start}Options:\n  -h, --help            show a summary (-h), or all options (--help)`,
  );
});

Deno.test("help: a paragraph is wrapped unless it has line breaks", () => {
  const word = "x".repeat(50);
  const notes = [`${word} ${word}`, `a\n${word} ${word}`];
  assertStringIncludes(
    formatHelp({ ...COMMAND, notes }),
    `${word}\n${word}\n\n${notes[1]}`,
  );
});

Deno.test("help: a group must name existing flags", () => {
  const command = { ...COMMAND, groups: { Extras: ["sugar"] } };
  assertThrows(() => formatHelp(command), TypeError, "unknown flag --sugar");
});

Deno.test("help: a term of more than 20 characters gets its own line", () => {
  const term = "t".repeat(20);
  assertEquals(formatHelpEntry(term, "a"), `  ${term}  a`);
  assertEquals(
    formatHelpEntry(`${term}t`, "a"),
    `  ${term}t\n${" ".repeat(24)}a`,
  );
});
