/** `deno task install`. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { dirname } from "node:path";
import { isFull, seed } from "../support/form.ts";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { test } from "../support/permissions.ts";

test({
  name:
    "install: gyre runs from the PATH under its own name or as maelstrom, and replaces no other program",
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
    Deno.symlinkSync(script, `${home}/maelstrom`);
    const echo = `test 1 --time-limit 0.2 --rate 100 --seed ${seed} --bin`
      .split(" ");
    const run = async (name: string, bin: string) =>
      (await outcome([name, ...echo, bin], { cwd: home })).stdout;
    match(
      await run(`${home}/maelstrom`, script),
      /\n\nEverything looks good! \S+\n$/,
    );

    // For each change, `end_to_end/card.system.ts` runs the script under its own name,
    // and `tools/report/terminal/terminal.process_test.ts` has Maelstrom's last lines.
    if (isFull) {
      const { stdout } = await outcome(
        [script, "sim", "-w", "echo", "--seeds", "2", `--seed=${seed}`],
        { cwd: Deno.makeTempDirSync({ dir: home }) }, // without a program
      );
      match(stdout, /^Seeds from \d+: gyre sim -w echo/m);
      match(await run(script, script), /--seed \d+\n$/);
      const crashed = await run(`${home}/maelstrom`, "/usr/bin/false");
      const results = Deno.realPathSync(`${home}/store/current/results.edn`);
      assertStringIncludes(
        crashed,
        ` jepsen results - jepsen.store Wrote ${results}\n\nAnalysis invalid!`,
      );
    }

    match((await install("")).stdout, /export PATH=.*\.local\/bin/);

    Deno.writeTextFileSync(script, "mine");
    const refused = await install(dirname(script));
    assertEquals([refused.code, Deno.readTextFileSync(script)], [1, "mine"]);
    Deno.removeSync(home, { recursive: true });
  },
});
