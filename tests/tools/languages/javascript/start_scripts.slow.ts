/** Scripts that Gyre starts on trial. */
import { match } from "node:assert/strict";
import { inFolder } from "../../../support/commands/folder.ts";
import { gyre } from "../../../support/debugging/runs.ts";
import { test } from "../../../support/permissions.ts";

test("a substituted runner excuses a failure to load, but no crash in a handler", async () => {
  for (
    const [text, expected] of [
      [
        'export { T } from "./b";',
        /^no verdict: Gyre used deno in place of tsx[^]*\n {2}npm install\n/,
      ],
      ['process.stdin.on("data", () => JSON.parse("{"));', /echo: failed/],
    ] as const
  ) {
    await inFolder(
      {
        "package.json": '{"devDependencies":{"tsx":"4"}}',
        "a.ts": text,
        "b.ts": "export type T = 1;",
      },
      async (folder) =>
        match(
          (await gyre(folder, ["test", "1", "--bin", "a.ts"])).stdout,
          expected,
        ),
    );
  }
});
