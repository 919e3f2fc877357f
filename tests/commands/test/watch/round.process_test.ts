/** The process of one round of a watch. */
import { assertEquals } from "@std/assert";
import { test } from "../../../support/permissions.ts";
import { root } from "../../../support/root.ts";

const ROUND = `
  import process from "node:process";
  import { joinRound } from "${root}lib/commands/test/watch/join.ts";
  import { interruptibly } from "${root}lib/tools/system/interrupt.ts";
  await joinRound();
  process.emit("SIGINT");
  console.log("a verdict");
  await interruptibly((signal) => process.exit(signal.aborted ? 130 : 0));`;

test("watch: Ctrl-C between two steps silences the round, and interrupts its next step", async () => {
  const child = new Deno.Command(Deno.execPath(), {
    args: ["eval", ROUND],
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  // The input stays open, because its end cancels a round, too.
  const input = child.stdin.getWriter();
  await input.write(new TextEncoder().encode("{}\n"));
  const { code, stdout } = await child.output();
  await input.close();
  assertEquals([code, new TextDecoder().decode(stdout)], [130, ""]);
});
