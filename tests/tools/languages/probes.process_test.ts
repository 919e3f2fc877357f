/** The parts of the probes that need no other language. `tests/tools/leaks/probes.system.ts` has the rest. */
import { assert, assertEquals } from "@std/assert";
import { findProgram } from "../../../lib/tools/process/find_program.ts";
import { javascript } from "../../../lib/tools/languages/javascript/javascript.ts";
import { denoWrapper } from "../../../lib/tools/languages/javascript/wrappers.ts";
import { jvm } from "../../../lib/tools/languages/jvm/jvm.ts";
import { outcome } from "../../support/outcome.ts";
import { Project } from "../../support/project.ts";
import { test } from "../../support/permissions.ts";
import { sitesOf, withProbe } from "../../support/languages/probed.ts";

const ignore = Deno.build.os === "windows";

Deno.test("Java's probe names classes as in source", () => {
  const names = {
    "[J": "long[]",
    "[[I": "int[][]",
    "[[Ljava.lang.String;": "String[][]",
    "java.util.HashMap$Node": "HashMap.Node",
    "[Ljava.util.HashMap$Node;": "HashMap.Node[]",
    "B": "B",
    "[LB;": "B[]",
    "Main$$Lambda$14/0x0000000800c03000": "lambda in Main",
    "app.Main$Peer$$Lambda/0x00007f3c": "lambda in Main.Peer",
    "app.Main$1": "anonymous class in Main",
    "app.Main$1$2": "anonymous class in Main",
    "app.Main$1Local": "Main.Local",
    "java.lang.invoke.LambdaForm$MH/0x0000000800c04400": "LambdaForm.MH",
  };
  const read = jvm.probe!.reader!();
  read("Full thread dump OpenJDK 64-Bit Server VM");
  for (const [raw, name] of Object.entries(names)) {
    assertEquals(read(`   7:    3    96  ${raw} (java.base@17)`), {
      site: { name },
      objects: 3,
      bytes: 96,
    });
  }
});

test("on Windows, an agent reports Java's classes", {
  ignore: Deno.build.os !== "windows" || !findProgram("javac"),
}, async () => {
  await using project = new Project();
  project.write(
    "Main.java",
    `class Main {
      static Main kept = new Main();
      public static void main(String[] args) throws Exception { System.err.println("ready"); Thread.sleep(60_000); }
    }`,
  );
  await outcome(["javac", "Main.java"], { cwd: project.dir });
  const java = withProbe(jvm, project.dir, findProgram("java")!);
  const sites = await sitesOf(
    java,
    ["-cp", project.dir, "Main"],
    jvm.probe!.reader!(),
  );
  assert(sites.some(({ name }) => name === "Main"));
});

test("Deno gets the probe's flags only where they take nothing away", {
  ignore,
}, async () => {
  await using project = new Project();
  project.write("deno", denoWrapper("echo", { read: "/requests" }));
  // The wrapper adds the flags in brackets.
  const both = "[--allow-sys --allow-read=/requests]";
  for (
    const line of [
      `run ${both} main.ts`,
      `run ${both} node`,
      `run ${both} main.ts -A -R --allow-all`,
      `run ${both} -R=/A/P -qR=b --allow-read=c --deny-read=d main.ts`,
      `-q -L info run ${both} -W main.js`,
      `-W ${both} main.mjs run`,
      "run [--allow-sys] -RW main.ts",
      "run [--allow-sys] -RW=/tmp main.ts",
      "run [--allow-sys] --seed 1 --preload first.ts --allow-read main.ts",
      "-R [--allow-sys] main.ts",
      "run [--allow-read=/requests] -qS main.ts",
      "run [--allow-read=/requests] --allow-sys=hostname main.ts",
      "run -RS=uid main.ts",
      "run -qA main.ts",
      "run -c deno.json --allow-all main.ts",
      "run -P main.ts",
      "run --permission-set=node main.ts",
      "-A main.ts",
      "task run",
      "serve main.ts",
    ]
  ) {
    const args = line.replace(/\[.*\] /, "").split(" ");
    const { stdout } = await outcome(["sh", `${project.dir}/deno`, ...args]);
    assertEquals(stdout.trim(), line.replace(/[[\]]/g, ""));
  }
});

test(
  "a node in Deno keeps its permissions and its variables",
  { ignore },
  async () => {
    await using project = new Project();
    project.write("deno.json", '{"permissions": {"default": {"read": ["."]}}}');
    project.write("mine.cjs", "globalThis.mine = true");
    project.write(
      "main.js",
      'Deno.readTextFileSync("main.js"); Deno.hostname(); console.log(mine, ...Deno.args)',
    );
    const { bin, env } = withProbe(javascript, project.dir, Deno.execPath(), {
      env: {
        NODE_OPTIONS: `--require ${project.dir}/mine.cjs`,
        DENO_V8_FLAGS: "",
      },
    });
    for (
      const flags of [
        "run -RWS",
        "-qA",
        "run -R=. --allow-sys=hostname",
        "run -P -S",
      ]
    ) {
      const { stdout, stderr } = await outcome(
        [bin, ...flags.split(" "), "main.js", "a b", "-R"],
        { cwd: project.dir, env },
      );
      assertEquals(stdout, "true a b -R\n", `${flags}: ${stderr}`);
    }
  },
);
