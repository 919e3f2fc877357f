/** A signal during a build. */
import { assertEquals, assertThrows } from "@std/assert";
import { fileURLToPath } from "node:url";
import { findCache } from "../../../scripts/packages.ts";
import { test, variable } from "../../support/permissions.ts";
import { Project } from "../../support/project.ts";
import { root } from "../../support/root.ts";

test({
  name: "SIGTERM ends a build with its compiler, and leaves no draft behind",
  ignore: Deno.build.os === "windows",
  fn: async () => {
    await using project = new Project();
    const { dir } = project;
    project.write("main.rs", "fn main() {}");
    project.write(
      "rustc",
      "#!/bin/sh\necho $$ >draft; mv draft pid; exec sleep 600",
    );
    Deno.chmodSync(`${dir}/rustc`, 0o755);
    using watcher = Deno.watchFs(dir, { recursive: false });
    const main = fileURLToPath(new URL("main.ts", root));
    const child = new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", main, "sim", "1", "--bin", "main.rs"],
      cwd: dir,
      env: {
        PATH: `${dir}:${variable("PATH")}`,
        XDG_CACHE_HOME: `${dir}/cache`,
        DENO_DIR: findCache(),
      },
      stderr: "null",
    }).spawn();
    for await (const { paths } of watcher) {
      if (paths.includes(`${dir}/pid`)) break;
    }
    child.kill("SIGTERM");
    assertEquals((await child.status).code, 130);
    assertThrows(
      () => Deno.kill(Number(project.read("pid")), "SIGKILL"),
      Deno.errors.NotFound,
    );
    assertEquals([...Deno.readDirSync(`${dir}/cache/gyre/programs`)], []);
  },
});
