/** `deno task install`. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { dirname } from "node:path";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { test } from "../support/permissions.ts";

test({
  name:
    "install: gyre runs from the PATH under its own name, and replaces no other program",
  ignore: Deno.build.os === "windows",
  async fn() {
    const home = Deno.makeTempDirSync({ prefix: "gyre's home " });
    const info = await outcome([Deno.execPath(), "info", "--json"]);
    const DENO_DIR: string = JSON.parse(info.stdout).denoDir;
    const script = `${home}/go/bin/gyre`;
    const install = (PATH: string) =>
      outcome([Deno.execPath(), "run", "-A", "scripts/install.ts"], {
        cwd: root,
        env: { HOME: home, DENO_DIR, PATH },
      });

    assertStringIncludes((await install(dirname(script))).stdout, "To remove");
    const { stdout } = await outcome(
      [script, "sim", "-w", "echo", "--seeds", "2"],
      { cwd: home },
    );
    match(stdout, /^Seeds from \d+: gyre sim -w echo/);

    match((await install("")).stdout, /export PATH=.*\.local\/bin/);

    Deno.writeTextFileSync(script, "mine");
    const refused = await install(dirname(script));
    assertEquals([refused.code, Deno.readTextFileSync(script)], [1, "mine"]);
    Deno.removeSync(home, { recursive: true });
  },
});
