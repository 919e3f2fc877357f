/** The panes on the first screen of a report. */
import { assertEquals } from "@std/assert";
import type { Diagnosed } from "../../../../lib/tools/diagnosis/diagnose.ts";
import { reportHtml } from "../../../../lib/tools/report/pages/first_screen.ts";
import { storyScreen } from "../../../../lib/tools/report/pages/story_screen.ts";
import { testProgram } from "../../../support/runner/test_program.ts";

async function headingsOf(run: Diagnosed): Promise<string[]> {
  const invocation = { gyre: "gyre", program: undefined, startedMs: 0 };
  const screen = await storyScreen(run, invocation);
  const html = reportHtml({ ...screen, commands: {} });
  return html.match(/(?<=<h2>).*?(?=<\/h2>)/g) ?? [];
}

Deno.test("a pass with a stuck node opens with code and messages, as a failure does", async () => {
  const run = await testProgram("3a --time-limit 3", () => {
    const messages: number[] = [];
    return ({ type, message }) => {
      if (messages.length === 3) return new Promise(() => {});
      if (type === "broadcast") messages.push(message);
      return type === "read" ? { messages } : {};
    };
  });
  assertEquals([run.passed, run.stuck?.nodes], [true, ["n0"]]);
  assertEquals(await headingsOf(run), ["Your code", "Messages"]);
});
