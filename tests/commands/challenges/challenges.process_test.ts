/** The command lines of challenges, and errors about the program. */
import {
  assert,
  assertEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { CHALLENGES } from "../../../lib/testing/maelstrom/challenges.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { formatHelp } from "../../../lib/util/help.ts";
import { root } from "../../support/root.ts";
import { testCommand } from "../../support/test_command.ts";
import { test } from "../../support/permissions.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";

function read(line: string) {
  return testCommand(line.split(" "));
}

test("each challenge has the options and limits of the docs and the help", () => {
  const docs = Deno.readTextFileSync(new URL("docs/reference/options.md", root))
    .replaceAll("\n  ", " ").split("\n");
  const help = formatHelp(TEST).replaceAll(/\n {24}/g, " ");
  for (const [id, { title, options, limits }] of CHALLENGES) {
    const start = `- \`${id}\`, ${title}: \`${options}\``;
    const rest = docs.find((line) => line.startsWith(start))!.slice(
      start.length,
    );
    assertEquals(
      rest.match(/\d+/g)?.map(Number),
      limits &&
        [
          limits.messagesPerOperation,
          limits.medianLatencyMs,
          limits.maximumLatencyMs,
        ],
    );
    assertStringIncludes(help, `\n  ${id.padEnd(22)}${title} ${options}`);
    assertEquals(read(id).options, read(options).options);
    assertEquals(read(`${id} ${options}`).challenge, { id, changed: [] });
  }
});

Deno.test("further options override those of a challenge", () => {
  const { options, challenge } = read(
    "3c --nodes a,b --rate 10 --time-limit 2 --nemesis= --seed 1 --strict one",
  );
  const { workload, nodeIds, rate, timeLimitMs, nemesis, args } = options;
  assertEquals(
    [workload, nodeIds, rate, timeLimitMs, nemesis, args],
    ["broadcast", ["a", "b"], 10, 2000, [], ["one"]],
  );
  assertEquals(challenge!.changed, ["nodes", "time-limit", "nemesis"]);
});

Deno.test("a number that names no challenge goes to the program", () => {
  const meaning = (line: string) => {
    const { challenge, options, hasDefaultWorkload } = read(line);
    return [challenge?.id, options.args, hasDefaultWorkload];
  };
  assertEquals(meaning("--rate 1 3D"), ["3d", [], false]);
  assertEquals(meaning("--rate 1 4"), [undefined, ["4"], true]);
  assertEquals(meaning("-w broadcast 3d"), [undefined, ["3d"], false]);
  assertEquals(meaning("1 -w kafka"), [undefined, ["1"], false]);
});

Deno.test("virtual time starts on a day that is not in the future", () => {
  const ageMs = Date.now() - Date.parse(read("1").options.date!);
  assert(ageMs >= 0 && ageMs <= 31 * 86_400_000);
  const { options, challenge } = read("1 --date 2024-02-29");
  assertEquals([options.date, challenge!.changed], ["2024-02-29", []]);
  assertThrows(() => read("1 --date 9999-01-01"), UsageError, "in the future");
  for (const text of ["2023-02-29", "1.2.2024", "1969-12-31", "soon"]) {
    assertThrows(() => read(`1 --date ${text}`), UsageError, "must be a day");
  }
});

Deno.test("an unknown challenge, or one with another workload, is an error", () => {
  assertThrows(() => read("3"), UsageError, "choose one of 1, 2, 3a, ");
  assertThrows(() => read("3d -w kafka"), UsageError, "broadcast, not kafka");
});
