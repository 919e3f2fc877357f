/** Several challenges in one command. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { eachChallenge } from "../../lib/commands/each_challenge.ts";
import { TEST } from "../../lib/commands/test_options.ts";
import { outcome } from "../command.ts";
import { root } from "../process.ts";

async function runs(line: string, results: Record<string, number> = {}) {
  const lines: string[] = [];
  const code = await eachChallenge(
    TEST,
    line.split(" "),
    [0, 2, 1],
    (_, args) => {
      lines.push(args.join(" "));
      return Promise.resolve(results[args[0]!] ?? 0);
    },
  );
  return [code, ...lines];
}

Deno.test("all challenges before the options run, and the worst result counts", async () => {
  assertEquals(
    await runs("3b 3C 4 --bin x 1", { "3c": 1, 4: 2 }),
    [1, "3b --bin x 1", "3c --bin x 1", "4 --bin x 1"],
  );
  assertEquals(await runs("1 2 --bin x", { 1: 254 }), [254, "1 --bin x"]);
  assertEquals(await runs("1 7 --bin x"), [254]);
  assertEquals(await runs("1 2 -w kafka"), [0, "1 2 -w kafka"]);
});

Deno.test("a challenge that goes to the program gets a warning", async () => {
  const cwd = Deno.makeTempDirSync();
  const main = fileURLToPath(new URL("main.ts", root));
  const deno = Deno.execPath();
  const { stderr } = await outcome(
    [
      deno,
      "run",
      "-A",
      main,
      "test",
      "--bin",
      deno,
      "4",
      "3c",
      "--node-count=1",
    ],
    { cwd },
  );
  Deno.removeSync(cwd, { recursive: true });
  match(stderr, /3c is an argument for the program/);
  match(stderr, /4 is an argument .* lin-kv\. .*: gyre test 4 --bin /);
});
