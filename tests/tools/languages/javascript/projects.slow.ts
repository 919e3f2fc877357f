/** Real runs of projects for Deno. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { inFolder } from "../../../support/commands/folder.ts";
import { gyre } from "../../../support/debugging/runs.ts";
import { seed } from "../../../support/form.ts";
import { test } from "../../../support/permissions.ts";

const WIRE = `import { createInterface } from "node:readline";
export const serve = () => createInterface(process.stdin).on("line", (line: string) => {
  const { src, dest, body: { type, msg_id, echo } } = JSON.parse(line);
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: type + "_ok", in_reply_to: msg_id, echo } }));
});`;
const ECHO = [
  "test",
  "1",
  "--bin",
  ".",
  "--time-limit",
  "0.2",
  "--rate",
  "100",
  `--seed=${seed}`,
];

test("a folder with a main.ts runs, with imports that have no extension", () =>
  inFolder({
    "main.ts": 'import { serve } from "./wire";\nserve();',
    "wire.ts": WIRE,
  }, async (folder) => {
    match((await gyre(folder, ECHO)).stdout, /echo: passed/);
    assertEquals((await gyre(folder, ["replay", "n0", "--bin", "."])).code, 0);
  }));

test({
  name: "Deno downloads the imports of a deno.json before virtual time begins",
  ignore: Deno.build.target !== "x86_64-unknown-linux-gnu",
  async fn() {
    const headers = { "content-type": "text/typescript" };
    await using server = Deno.serve({
      hostname: "127.0.0.1",
      port: 0,
      onListen() {},
    }, () => new Response(WIRE, { headers }));
    for (const line of ["", "#!/usr/bin/env -S deno run -qA --seed 1\n"]) {
      const imports = {
        wire: `http://127.0.0.1:${server.addr.port}/${crypto.randomUUID()}.ts`,
      };
      const files = {
        "echo.ts": `${line}import { serve } from "wire";\nserve();`,
        "deno.json": JSON.stringify({ imports }),
      };
      await inFolder(files, async (folder) => {
        const { stdout, stderr } = await gyre(folder, [
          ...ECHO,
          "--virtual-time",
        ]);
        match(stdout + stderr, /echo: passed/);
      });
    }
  },
});
