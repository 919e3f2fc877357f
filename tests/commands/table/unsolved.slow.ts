/** Tables of all challenges, with a real program that solves only some. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { gyre } from "../../support/debugging/runs.ts";
import { outcome } from "../../support/outcome.ts";
import { test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";
import { inFolder } from "../../support/commands/folder.ts";

const NODE = `
import { createInterface } from "node:readline";
const { MODE } = process.env;
if (!MODE) {
  console.error("usage: MODE=echo node\\nSee the README.");
  process.exit(2);
}
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body: { type, echo, msg_id } } = JSON.parse(line);
  if (type === "generate" && MODE === "echo") throw new Error("a bug");
  if (type !== "init" && type !== MODE) throw new Error("No handler for " + line);
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: type + "_ok", echo, in_reply_to: msg_id } }));
}`;

test("unsolved: only rows that the user has not named are left out, and a usage is printed once", () =>
  inFolder({ "main.js": NODE, "deno.json": "{}" }, async (cwd) => {
    const main = fileURLToPath(new URL("main.ts", root));
    const gyre = (line: string) =>
      outcome([
        Deno.execPath(),
        "run",
        "-A",
        main,
        ...`test ${line} --bin main.js --time-limit 0.3`.split(" "),
      ], { cwd });
    const partial = await gyre("all 6a --env MODE=echo --json");
    assertEquals(
      partial.stdout.trim().split("\n").map((line) => JSON.parse(line)).filter((
        { verdict },
      ) => verdict !== "not-implemented")
        .map(({ challenge, verdict }) => `${challenge.id} ${verdict}`),
      ["1 valid", "2 failed", "6a failed"],
    );
    match(
      Deno.readTextFileSync(`${cwd}/store/latest/jepsen.log`),
      /:valid\? .*\n+(Analysis invalid|Everything looks good)!.*\n$/,
    );
    assertEquals((await gyre("all --env MODE=none")).code, 2);
    const { stdout } = await gyre("all");
    assertEquals(stdout.match(/usage: MODE|NAME=VALUE/g), [
      "usage: MODE",
      "NAME=VALUE",
    ]);
    match(stdout, /test 6c --bin main.js --save "?--"? ARGUMENTS$/m);
    match((await gyre("1")).stdout, /usage: MODE[^]*-- ARGUMENTS/);
  }));

test("the command for the details shows the table's own runs", () =>
  inFolder({
    "main.js": "throw Error(`id ${crypto.randomUUID()}`)",
    "deno.json": "{}",
  }, async (cwd) => {
    const { stdout } = await gyre(cwd, ["test", "1", "3a", "--bin=main.js"]);
    const [, error] = /^3a .*(id [\w-]{8})/m.exec(stdout)!;
    const [, file] = /details of 3a: .* show ['"]?([^'"\n]+)/.exec(stdout)!;
    match(
      (await gyre(cwd, ["show", file!])).stdout,
      RegExp(`== 3a\n[^]*${error}`),
    );
  }));
