import { assertEquals } from "@std/assert";
import { ExpectedOutput } from "../../../../lib/testing/sim/cluster/expected_output.ts";
import { encode, envelope, FakePipesWorld } from "./fakes.ts";

function setUp(lines: string[]) {
  const world = new FakePipesWorld();
  const output = new ExpectedOutput(world, 6);
  for (const line of lines) output.add(envelope(line), Infinity);
  return { world, output };
}

Deno.test("ExpectedOutput: passes a line on once its line feed is written", () => {
  const { world, output } = setUp(["é", "bcd"]);
  output.consume(encode("é"));
  assertEquals([world.sent, output.lineCount, output.byteCount], [[], 2, 5]);
  output.consume(encode("\nb"));
  assertEquals([world.sent, output.lineCount, output.byteCount], [["é"], 1, 3]);
  output.consume(encode("cd\n"));
  assertEquals([world.sent, world.violations], [["é", "bcd"], []]);
});

Deno.test("ExpectedOutput: reports wrong and surplus bytes", () => {
  const { world, output } = setUp(["a", "bc"]);
  output.consume(encode("a\nbx"));
  output.consume(encode("bc\ny"));
  assertEquals(world.violations, [
    'the process wrote "bx" instead of "bc"',
    'the process wrote "y" instead of nothing',
  ]);
});

Deno.test("ExpectedOutput: the limit counts the characters of unwritten lines", () => {
  const { world, output } = setUp(["a", "ééé"]);
  output.consume(encode("a\n"));
  output.add(envelope("bc"), Infinity);
  assertEquals(world.violations, ["7 characters are unwritten (limit: 6)"]);
});

Deno.test("ExpectedOutput: a dropped reply is the one that expires first", () => {
  const { world, output } = setUp(["a"]);
  output.add(envelope("b"), 20);
  output.add(envelope("c"), 10);
  output.trackDropped(() => 1);
  output.removeDropped();
  output.removeDropped();
  output.add(envelope("d"), 30);
  output.consume(encode("a\nb\nd\n"));
  assertEquals(
    [world.sent, world.violations, output.byteCount],
    [["a", "b", "d"], [], 0],
  );
});
