/** Challenges among the arguments, and changes to a request. */
import { assertEquals } from "@std/assert";
import {
  leadingChallenges,
  malformedChallenges,
  misplacedChallenge,
  requestFor,
  singleRequest,
  unknownChallenge,
} from "../../../lib/commands/challenges/arguments.ts";
import {
  EXIT_CODES,
  worstOf,
} from "../../../lib/commands/challenges/command.ts";
import {
  withFlags,
  withProgram,
} from "../../../lib/commands/challenges/edit_request.ts";
import {
  takesValue,
  withoutSwitch,
} from "../../../lib/commands/challenges/raw_arguments.ts";
import {
  changeFlags,
  describeRepeat,
  withSeed,
} from "../../../lib/commands/suggestions/same_command.ts";
import { shellCommand } from "../../../lib/commands/suggestions/typed_command.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { keepLastNode } from "../../../lib/commands/sim/arguments.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { TEST_COMMAND } from "../../../lib/commands/test/main.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { refusal, words } from "../helpers.ts";

const parse = (line: string) =>
  [parseWithoutHelp(TEST, words(line)), words(line)] as const;
const request = (line: string) => singleRequest(...parse(line), true);

Deno.test("arguments: a challenge may follow the options, unless Maelstrom would pass it on", () => {
  const challenges = {
    "3C --bin x": "3c",
    "--bin x 3c": "3c",
    "4 --bin x": "4",
    "--bin x 4": undefined,
    "--bin x 10": undefined,
    "3c -w echo": "3c",
    "-w broadcast 3c": undefined,
    "3z -w echo": undefined,
    "1 -w echo": "1",
    "4 -w echo": undefined,
  };
  for (const [line, id] of Object.entries(challenges)) {
    assertEquals(request(line).challenge, id, line);
  }
  assertEquals(singleRequest(...parse("--bin x 4")).challenge, "4");
  assertEquals(request("3c a --bin x").parsed.positionals, ["a"]);
});

Deno.test("arguments: only the words before the options select several challenges", () => {
  const leading = (line: string) => leadingChallenges(...parse(line)).join(" ");
  assertEquals(
    ["1 3B all", "1 x 2", "1 --json 2", "3a 1 -w echo", "all -w echo"].map(
      leading,
    ),
    ["1 3b all", "1", "1", "3a", ""],
  );
  const { challenge, args, parsed } = requestFor("2", ...parse("1 2 --json x"));
  assertEquals(
    [challenge, args, parsed.positionals],
    ["2", ["2", "--json", "x"], ["x"]],
  );
});

Deno.test("arguments: a late or mistyped challenge is noticed", () => {
  const misplaced = (line: string) => misplacedChallenge(...parse(line));
  assertEquals(
    [
      "3a --json 3b",
      "--json all",
      "3a 3b",
      "--json 3a",
      "3a --json 4",
      "3a --json 3z",
      "all",
      "-w echo all",
    ].map(misplaced),
    [
      "3b",
      "all",
      undefined,
      undefined,
      undefined,
      undefined,
      undefined,
      undefined,
    ],
  );
  const isMalformed = (line: string) =>
    malformedChallenges(...parse(line)) !== undefined;
  assertEquals(
    ["3a-3c", "1,2", "1..4", "3a-c", "ALL", "All"].filter((line) =>
      !isMalformed(line)
    ),
    [],
  );
  assertEquals(
    ["3a", "all", "ALLOW", "Allow", "x3a-3c", "1,2 -w echo", ""].filter(
      isMalformed,
    ),
    [],
  );
});

Deno.test("arguments: another program gets the user's own arguments and variables first", () => {
  const start = { args: ["s"], env: { A: "stated", B: "2" } };
  const changed = withProgram(request("1 --bin . --env A=own"), "x", start);
  assertEquals(changed.args.join(" "), "1 --bin x --env A=own --env B=2 -- s");
  assertEquals(
    [changed.parsed.values.env, changed.parsed.values.bin, changed.parsed.rest],
    [[["B", "2"], ["A", "own"]], "x", ["s"]],
  );
  const argsFor = (line: string) =>
    withProgram(request(line), "x", { args: ["s"] }).args.join(" ");
  assertEquals(
    ["1 --bin=. -- --bin y", "1 --bin . own", "1 --json"].map(argsFor),
    ["1 --bin=x -- --bin y", "1 --bin x own", "1 --json"],
  );
  assertEquals(withProgram(request("1 --bin ."), "x", start).parsed.given, [
    "bin",
    "env",
  ]);
  assertEquals(withProgram(request("1 --bin ."), "x").parsed.given, ["bin"]);
});

Deno.test("arguments: added and removed flags never touch those of the program", () => {
  const { args, parsed } = withFlags(TEST, request("1 --json -- x"), [
    "--rate",
    "7",
  ]);
  assertEquals(
    [args.join(" "), parsed.given, parsed.values.rate, parsed.values.json],
    ["1 --json --rate 7 -- x", ["json", "rate"], 7, true],
  );
  assertEquals(withoutSwitch(words("--save a -- --save"), "--save"), [
    "a",
    "--",
    "--save",
  ]);
});

Deno.test("arguments: a repeat gets the seed and the date that it lacks", () => {
  const repeat = (line: string, date?: string) =>
    withSeed(words(line), { seed: 5, date }).join(" ");
  assertEquals([
    repeat("1 -- --seed"),
    repeat("1 --seed=1", "2026-01-01"),
    repeat("1 --date d", "2026-01-01"),
  ], [
    "1 --seed 5 -- --seed",
    "1 --seed=1 --date 2026-01-01",
    "1 --date d --seed 5",
  ]);
  assertEquals(
    [{}, { named: { bin: "a", args: ["b"] } }]
      .map((options) => describeRepeat({ seed: 5, ...options })),
    ["add --seed 5", "add --seed 5, before any --"],
  );
});

Deno.test("arguments: gyre sim replaces a flag in both spellings, with its value", () => {
  const changes = {
    seed: "2",
    seeds: undefined,
    json: undefined,
    twice: true,
  } as const;
  assertEquals(
    changeFlags(
      SIM.flags,
      words("--seed 1 --json 3c --seeds=9 --ops 3 -- --seed"),
      changes,
    ),
    words("3c --ops 3 --seed 2 --twice -- --seed"),
  );
  assertEquals(
    ["--seed", "-w", "--json", "seed", undefined].map((arg) =>
      takesValue(SIM.flags, arg)
    ),
    [true, true, false, false, false],
  );
});

Deno.test("arguments: a challenge that a command lacks is not called unknown", async () => {
  assertEquals(
    unknownChallenge("6a", ["1", "2"]).message,
    "challenge 6a can't be checked in this way: choose one of 1, 2",
  );
  assertEquals(
    unknownChallenge("9", ["1", "2"]).message,
    "there is no challenge '9': choose one of 1, 2",
  );
  assertEquals(
    await refusal(() => parseWithoutHelp(TEST, ["-h"])),
    "Unexpected option '--help'",
  );
});

Deno.test("grades: an interruption outweighs a refusal, which outweighs any verdict", () => {
  const order = [
    "valid",
    "unknown",
    "invalid",
    "failed",
    "refused",
    "interrupted",
  ] as const;
  for (const [index, grade] of order.entries()) {
    assertEquals(worstOf(order.slice(0, index + 1).reverse()), grade);
  }
  assertEquals(order.map((grade) => EXIT_CODES[grade]), [0, 3, 1, 1, 2, 130]);
  assertEquals(order.map((grade) => TEST_COMMAND.exitCodes![grade]), [
    0,
    2,
    1,
    255,
    254,
    2,
  ]);
});

Deno.test("the command that repeats a run quotes its arguments, but not its start", () => {
  assertEquals(
    shellCommand("gyre sim", ["--bin", "my node", "--seed", "2"]),
    `gyre sim --bin ${quoted("my node")} --seed 2`,
  );
});

Deno.test("the command that repeats a run names only the last --node", () => {
  const repeat = (line: string) => keepLastNode(line.split(" ")).join(" ");
  assertEquals(repeat("--node a.ts 3b --node b.ts"), "3b --node b.ts");
  assertEquals(repeat("--node=a.ts 3b --node b.ts"), "3b --node b.ts");
  assertEquals(repeat("--node a.ts --node=b.ts"), repeat("--node=b.ts"));
  for (const line of ["--node a.ts --nodes 3", "-- app --node a --node b"]) {
    assertEquals(repeat(line), line);
  }
});
