/** Tables of flags: values, errors and help. */
import { assertEquals, assertThrows } from "@std/assert";
import {
  type Flags,
  listOf,
  numberIn,
  oneOf,
  parseFlags,
  UsageError,
} from "../../lib/util/command_line.ts";
import { formatHelp } from "../../lib/util/help.ts";

const flags = {
  size: {
    short: "s",
    value: "N",
    help: "the size",
    default: 3,
    parse: numberIn({ min: -5, max: 9 }, { all: 9 }),
  },
  colours: {
    value: "LIST",
    help: "a description that is long enough to need a second line of the help",
    parse: listOf(oneOf(["red", "green"])),
  },
  tag: { value: "TEXT", repeat: "all" },
  "a-name-that-is-long": { value: "TEXT", help: "a name", repeat: "last" },
  quiet: { help: "say nothing" },
} as const satisfies Flags;

function parse(line: string) {
  const parsed = parseFlags({ flags, positionals: true }, line.split(" "));
  if (parsed === "help") throw new Error("it asks for help");
  return parsed;
}

Deno.test("flags: one entry gives a flag's default, its conversion and its repeats", () => {
  assertEquals(parse("x").values, {
    size: 3,
    colours: undefined,
    tag: [],
    "a-name-that-is-long": undefined,
    quiet: false,
  });
  const names = "--a-name-that-is-long a --a-name-that-is-long=b";
  assertEquals(
    parse(
      `-s -5 x --colours red,green, --tag 1 --tag 2 ${names} --quiet -- --y`,
    ),
    {
      values: {
        size: -5,
        colours: ["red", "green"],
        tag: ["1", "2"],
        "a-name-that-is-long": "b",
        quiet: true,
      },
      given: ["size", "colours", "tag", "a-name-that-is-long", "quiet"],
      labels: {
        size: "-s",
        colours: "--colours",
        tag: "--tag",
        "a-name-that-is-long": "--a-name-that-is-long",
        quiet: "--quiet",
      },
      positionals: ["x"],
      rest: ["--y"],
    },
  );
  assertEquals(parse("--size all").values.size, 9);
});

Deno.test("flags: errors name the flag, the value and the fix", () => {
  const errors = {
    "--size 10":
      "--size must be 'all' or a whole number from -5 to 9, not '10'",
    "--size toString": "not 'toString'",
    "--colours gren": "one of red, green, not 'gren': did you mean green?",
    "--size 1 -s 2": "Option '-s' is given twice",
    "--sise 1": "Unknown option '--sise': did you mean --size?",
    "--quiet=yes": "Option '--quiet' takes no value",
    "--size --quiet": "Option '--size' needs a value",
  };
  for (const [line, text] of Object.entries(errors)) {
    assertThrows(() => parse(line), UsageError, text);
  }
});

Deno.test("flags: the help has each described flag with its default, and wins over wrong values", () => {
  assertEquals(parseFlags({ flags }, ["--size", "x", "-h"]), "help");
  assertEquals(
    formatHelp({
      name: "paint",
      does: "paints",
      flags,
      groups: { Looks: ["colours", "a-name-that-is-long"] },
      notes: ["The end."],
    }),
    `paint: paints

Usage: paint [options]

Looks:
  --colours LIST        a description that is long enough to need a second line
                        of the help
  --a-name-that-is-long TEXT
                        a name

Other options:
  -s, --size N          the size (default 3)
  --quiet               say nothing
  -h, --help            show a summary (-h), or all options (--help)

The end.`,
  );
});
