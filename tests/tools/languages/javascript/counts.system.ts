/** The counts, exits and rejections that the observer reports, in Node.js and Deno. */
import { assert, assertEquals } from "@std/assert";
import { observer } from "../../../../lib/tools/languages/javascript/observer.ts";
import { countsFixture, observeProgram } from "../observed_program.ts";

const TRICKY = countsFixture("tricky.cjs");
const DENO = [Deno.execPath(), "run", "-A"] as const;
/** Deno moves the lines of TypeScript, and has a source map for them. */
const TYPES = "interface Point {\n  x: number;\n}\n";
const RPC =
  `const rpc = () => new Promise((_, reject) => setTimeout(reject, 1, new Error("late")));`;

for (const command of [["node"], DENO] as const) {
  const runtime = command === DENO ? "Deno" : "Node.js";
  const observe = (...lines: string[]) =>
    observeProgram(observer, [...command, "a.mjs"], lines.join("\n"));

  for (
    const [file, source] of [
      ["a.cjs", TRICKY],
      ["a.ts", TYPES + TRICKY],
    ] as const
  ) {
    Deno.test(`${runtime}: each count in ${file} is true, and most lines have one`, async () => {
      const { counts, stdout } = await observeProgram(observer, [
        ...command,
        file,
      ], source);
      const truth: Record<number, number> = JSON.parse(stdout);
      const texts = source.split("\n");
      for (const [line, count] of counts ?? []) {
        const text = texts[line - 1]!;
        assert(!/function|=>|^ *grow/.test(text), text);
        if (text.includes("ran()")) {
          assertEquals(count, truth[line] ?? 0, `line ${line}`);
        }
      }
      const lines = Object.keys(truth).map(Number);
      assert(
        lines.filter((line) => counts?.has(line)).length > lines.length / 2,
      );
    });
  }

  Deno.test(`${runtime}: an exit has its calls`, async () => {
    const { report, code } = await observe(
      "const stop = () => (globalThis.Deno ?? process).exit(3);",
      "setTimeout(() => stop());",
    );
    assertEquals([code, report.exit?.map(({ line }) => line)], [3, [1, 2]]);
  });

  Deno.test(`${runtime}: an unhandled rejection has the call that lacks a catch`, async () => {
    const callIn = async (...lines: string[]) => {
      const { report, code } = await observe(
        RPC,
        "rpc().catch(() => {});",
        ...lines,
      );
      assertEquals(code, 1);
      return lines[report.unhandled!.call!.line! - 3];
    };
    assertEquals(await callIn("rpc();"), "rpc();");
    assertEquals(await callIn("rpc()", ".then(String);"), ".then(String);");
    assertEquals(
      await callIn("async function ask() {", "await rpc();", "}", "ask();"),
      "ask();",
    );
    assertEquals(
      await callIn(
        "setTimeout(async () => {",
        "await 1;",
        "await rpc();",
        "});",
      ),
      "await rpc();",
    );
  });

  Deno.test(`${runtime}: a throw is no unhandled rejection, even after a handled one`, async () => {
    const { report, code } = await observe(
      `import process from "node:process";`,
      RPC,
      `process.on("unhandledRejection", () => setTimeout(() => null.x, 5));`,
      "rpc();",
    );
    assertEquals(
      [code, report.unhandled, report.exit],
      [1, undefined, undefined],
    );
  });
}
