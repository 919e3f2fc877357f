import { assert, assertEquals, assertThrows } from "@std/assert";
import { givenValues, parseFlags } from "../../lib/util/parse_flags.ts";
import {
  flagsWithTrait,
  listOf,
  nonEmpty,
  numberIn,
  parseValues,
  UsageError,
} from "../../lib/util/usage.ts";

const FLAGS = {
  cups: { value: "N", default: 1, parse: numberIn({ min: 1, max: 9 }) },
  milk: { traits: ["dairy"] },
} as const;

Deno.test("numberIn: both bounds are allowed, and the error lists all words", () => {
  const parse = numberIn({ min: 1, max: 9 }, { few: 2, many: 8 });
  assertEquals(["1", "9", "few"].map((text) => parse(text, "-n")), [1, 9, 2]);
  assertEquals(
    String(assertThrows(() => parse("10", "-n"))),
    "UsageError: -n must be 'few' or 'many' or a whole number from 1 to 9, not '10'",
  );
});

Deno.test("numberIn: the default range is that of 32 bits", () => {
  const parse = numberIn({ min: 0 });
  assertThrows(() => parse("2147483648", "-n"), UsageError, "to 2147483647");
});

Deno.test("listOf: it trims items, and skips empty ones", () => {
  assertEquals(listOf(nonEmpty)(" a, ,b ", "-l"), ["a", "b"]);
});

Deno.test("nonEmpty: the error names the flag", () => {
  assertThrows(
    () => nonEmpty("", "-l"),
    UsageError,
    "Option '-l' has an empty value",
  );
});

Deno.test("flags: an error has the user's spelling, or else the long name", () => {
  const texts = new Map([["cups", ["0"]]]);
  assertThrows(() => parseValues(FLAGS, texts), UsageError, "--cups must");
  assertThrows(
    () => parseValues(FLAGS, texts, { cups: "-c" }),
    UsageError,
    "-c must",
  );
});

Deno.test("flagsWithTrait: it skips unknown names, and flags without traits", () => {
  assertEquals(flagsWithTrait(FLAGS, "dairy", ["cups", "milk", "other"]), [
    "milk",
  ]);
});

Deno.test("givenValues: it leaves out the defaults", () => {
  const parsed = parseFlags({ flags: FLAGS }, ["--milk"]);
  assert(parsed !== "help");
  assertEquals(givenValues(parsed), { milk: true });
  assertEquals(parsed.rest, []);
});

Deno.test("parseFlags: an unknown option is recorded only if no flag is similar", () => {
  const failure = (arg: string) =>
    assertThrows(() => parseFlags({ flags: FLAGS }, [arg]), UsageError);
  assertEquals(failure("--sugar=12").unknownOption, "--sugar");
  assertEquals(failure("--cup").unknownOption, undefined);
  assertEquals(failure("--cups").message, "Option '--cups' needs a value");
});
