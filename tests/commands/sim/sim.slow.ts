/** `deno task sim` with whole challenges, and with nodes that hang, exit or flood, which cost a worker each. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { latestRun } from "../../support/latest_run.ts";
import { HANGS, skippedWaits } from "../../support/run_script.ts";
import { isFull } from "../../support/form.ts";
import { test } from "../../support/permissions.ts";
import {
  directory,
  ECHO,
  lib,
  script,
  sim,
  simFile,
  simProcess,
  write,
} from "./sim_task.ts";

test("sim: a node that reads stdin or exits the process is refused", async () => {
  const files = {
    serves: `import { Node } from "${lib}mod.ts";
      import { serve } from "${lib}core/stdio/mod.ts";
      export const setUp = () => {};
      Deno.exit(await serve(new Node()));`,
    "serves meanwhile": `import { Node } from "${lib}mod.ts";
      import { serve } from "${lib}core/stdio/mod.ts";
      export const setUp = () => {};
      serve(new Node());`,
    ends: "export const setUp = () => {}; Deno.exit(0);",
    "ends as Node.js does":
      `import process from "node:process"; export const setUp = () => {}; process.exit(0);`,
    "reads lines":
      "export const setUp = () => {}; for await (const _ of Deno.stdin.readable);",
  };
  await Promise.all(
    Object.entries(files).map(async ([name, text]) => {
      const { code, stdout, stderr } = await simFile(name, text);
      assertEquals([code, stdout], [2, ""], name);
      // A node that is served may log the same before its worker is ended.
      const said = stderr.replace(/^node error: .*\n/m, "");
      assert(
        /^gyre sim: .* (reads stdin|calls Deno.exit\(0\)), which is impossible in a simulation: start the node under 'if \(import.meta.main\) { … }', or name the file that exports 'setUp'\n$/
          .test(said),
        stderr,
      );
    }),
  );
  const late =
    "export const setUp = (node: any) => node.on('echo', Deno.exit);";
  const { code, stderr } = await simFile("late", late, "--seeds", "2");
  assertEquals(code, 3);
  assert(/^gyre sim: seed \d: the node calls Deno.exit\(/.test(stderr), stderr);
});

test("sim: an error in the module of --node is printed with its file and line", async () => {
  const throwing =
    `export default (node: any) => node.on("echo", () => {\n  throw new Error("oops");\n});`;
  const [loading, parsing, settingUp, handling, many] = await Promise.all([
    simFile("loading", "const x: any = undefined;\nx.y;"),
    simFile("parsing", "const\n  = 5;"),
    simFile(
      "setting up",
      "export default function f() {\n  (null as any).x;\n}",
    ),
    simFile("handling", throwing),
    simFile("handling many", throwing, "--seeds", "2"),
  ]);
  assertEquals([loading.code, parsing.code], [2, 2]);
  const missing = await sim("--node", "x.ts");
  assertEquals(missing.code, 2);
  assertStringIncludes(missing.stderr, "sim: x.ts: Module not found");
  assert(
    /\/loading.ts: TypeError: .*\n +at .*\/loading.ts:2:3\n$/.test(
      loading.stderr,
    ),
    loading.stderr,
  );
  assert(
    /^gyre sim: .*\/parsing.ts: SyntaxError: Unexpected token\b/.test(
      parsing.stderr,
    ),
    parsing.stderr,
  );
  assertStringIncludes(parsing.stderr, "/parsing.ts:2:3\n");
  assert(
    /^gyre sim: TypeError: .*\n +at f .*\/setting up.ts:2:/.test(
      settingUp.stderr,
    ),
    settingUp.stderr,
  );
  assertEquals([settingUp.code, handling.code], [3, 1]);
  assert(
    / n\d logged: the handler of "echo" failed: Error: oops.*\n.* logged: +at .*\/handling.ts:2:9/
      .test(handling.stdout),
    handling.stdout,
  );
  assertStringIncludes(many.stdout, 'logged: the handler of "echo" failed');
});

test({
  name:
    "sim: a process stopped for longer than --stall-seconds, as by Ctrl-Z, continues",
  // It depends on real time. The next test is its short form.
  ignore: !isFull || Deno.build.os === "windows",
  fn: async () => {
    const file = write(
      "told",
      `export default (node: any) =>
        node.on("echo", ({ body: { echo } }: any) => {
          if (echo.endsWith(" 3")) {
            let now = Date.now(); // before the message: the process may be stopped right after it
            console.error("begun");
            for (let last = now; now - last < 1000; now = Date.now()) last = now;
          }
          return { echo };
        });`,
    );
    const options = ["--ops", "10", "--seeds", "1", "--stall-seconds", "4"];
    const child = new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", script.href, "--node", file, ...ECHO, ...options],
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const stdout = new Response(child.stdout).text();
    const stderr = child.stderr.pipeThrough(new TextDecoderStream());
    let said = "";
    for await (const text of stderr) {
      said += text;
      if (!text.includes("begun")) continue;
      child.kill("SIGSTOP");
      await new Promise((resolve) => setTimeout(resolve, 4500));
      child.kill("SIGCONT"); // 3 s remain, which is enough on a busy machine
    }
    assertEquals((await child.status).code, 0, said + await stdout);
  },
});

test("sim: --stall-seconds is counted in single seconds, so that a stop of the process costs only one", async () => {
  skippedWaits.length = 0;
  const text = `export const setUp = () => {}; ${HANGS};`;
  const { code, stderr } = await simFile(
    "loading loop",
    text,
    "--stall-seconds",
    "90.5",
  );
  assertEquals(skippedWaits, [...Array(90).fill(1000), 500]);
  assertEquals(code, 2);
  assertStringIncludes(
    stderr,
    "while it was being loaded, nothing happened for 90.5 s",
  );
});

test("sim: the watchdog ends a real loop, in real time", async () => {
  const file = write("real loop", "export const setUp = () => {}; for (;;);");
  const { code, stderr } = await simProcess(
    "--node",
    file,
    ...ECHO,
    "--stall-seconds",
    "0.5",
  );
  assertEquals(code, 2);
  assertStringIncludes(stderr, "nothing happened for 0.5 s");
});

test("sim: an endless loop is ended after --stall-seconds, and the output names its request", async () => {
  const loops = (before: string) => `export default (node: any) =>
      node.on("echo", async ({ body: { echo } }: any) => {
        if (!echo.endsWith(" 3")) return { echo };
        ${before};
        ${HANGS};
      });`;
  const run = (name: string, text: string, ...more: string[]) =>
    simFile(name, text, "--stall-seconds", "600", ...more);
  const slept = await run("loop later", loops("await node.sleep(5)"));
  const asked = await run("loop asked", loops("await node.tso()"));
  const many = await run("loop many", loops(""), "--seeds", "2");
  const request =
    `\\{"src":"c\\d","dest":"n\\d","body":\\{"type":"echo","echo":"please echo 3",.*`;
  const begins =
    "nothing happened for 600 s, as in an endless loop \\(see --stall-seconds\\)\\. Last step: at [\\d.]+ ms, n\\d was ";
  for (
    const [{ code, stdout, stderr }, began] of [
      [many, "handling "],
      [
        slept,
        "running a task scheduled 5 ms before at loop later.ts:4, for the request ",
      ],
      [asked, `handling \\{.*"type":"ts_ok".*, for the request `],
    ] as const
  ) {
    assertEquals(code, 1, stderr);
    const text =
      `^Seed 1( of 2)? fails: ${begins}${began}${request}\n.*Repeat: .* --seed 1$`;
    assert(RegExp(text, "m").test(stdout), stdout);
  }
});

test("sim: --log-level prints the nodes' log lines of that level", async () => {
  const log = async (level: string) =>
    (await simProcess(...ECHO, "--nodes", "1", "--log-level", level)).stderr;
  const [error, info] = await Promise.all([log("error"), log("info")]);
  assertEquals(error, "");
  assert(/^[\d.]+ ms n0 info: initialized as n0 of n0$/m.test(info), info);
});

test("sim: a counter that reads old values from seq-kv gets advice on sync, which works", async () => {
  const text = `export function setUp(node: any) {
      const kv = node.kv("seq-kv");
      node.on("add", async ({ body }: any) => {
        await kv.update("sum", (sum = 0) => sum + body.delta);
        return {};
      });
      node.on("read", async () => ({ value: await kv.readOr("sum", 0) }));
    }`;
  const synced = text.replace('"sum", 0)', '"sum", 0, { sync: true })');
  const fixed = await sim("4", "--node", write("new", synced), "--seeds", "20");
  assertEquals(fixed.code, 0, fixed.stdout);
  const { code, stdout } = await sim(
    "4",
    "--node",
    write("old", text),
    "--seeds",
    "20",
  );
  assertEquals(code, 1);
  assert(
    /^Cause: n\d read \d+ from key "sum" of seq-kv at /m.test(stdout),
    stdout,
  );
  assertStringIncludes(stdout, "read with { sync: true }");
});

test("sim: --node takes -w, and a challenge with Maelstrom's checks and faults", async () => {
  const own = (name: string) =>
    write(`own ${name}`, `export { ${name} as setUp } from "${lib}mod.ts";`);
  const echo = await sim("--node", own("echo"), "-w", "echo", "--seed", "1");
  assertStringIncludes(echo.stdout, "Seed 1: workload echo, ");
  for (
    const [id, name] of [
      ["3c", "broadcast"],
      ["5b", "kafka"],
      ["6c", "txnRwRegister"],
    ]
  ) {
    const { code, stdout } = await sim(
      "--node",
      own(name!),
      id!,
      "--seeds",
      "6",
    );
    assert(/^All 6 seeds passed in /.test(stdout), stdout);
    assertEquals(code, 0);
  }
  const tellsOnce = write(
    "tells once",
    `export function setUp(node: any) {
      const messages = new Set();
      node.on("topology", () => ({}));
      node.on("tell", ({ body }: any) => void messages.add(body.message));
      node.on("broadcast", ({ body: { message } }: any) => {
        for (const id of node.nodeIds) node.send(id, { type: "tell", message });
        return {};
      });
      node.on("read", () => ({ messages: [...messages] }));
    }`,
  );
  assertEquals((await sim("3b", "--node", tellsOnce, "--seeds", "6")).code, 0);
  const { code, stdout } = await sim("3c", "--node", tellsOnce);
  assertEquals(code, 1);
  assertStringIncludes(
    Deno.readTextFileSync(`${latestRun(directory)}/index.html`),
    "lost (partition)",
  );
  const [, flags] = /Repeat: .* 3c --node ['"].*\.ts['"] (.*)$/m.exec(stdout)!;
  const again = await sim(
    "3c",
    "--node",
    tellsOnce,
    ...flags!.split(" "),
    "--json",
  );
  assertEquals(JSON.parse(again.stdout).text[0], stdout.split("\n")[0]);
});

test("sim: --node fails a node that never answers a write, with any number of seeds", async () => {
  const file = write(
    "never_answers",
    `export function setUp(node: any) {
      node.on("add", () => {});
      node.on("read", () => ({ value: 0 }));
    }`,
  );
  for (const seeds of ["1", "2", "20"]) {
    const { code, stdout } = await sim("4", "--node", file, "--seeds", seeds);
    assert(/^Seed 1 .*fails: none of 1 "add" succeeded/.test(stdout), stdout);
    assertEquals(code, 1);
  }
});

test("sim: --node ends without a verdict if messages multiply", async () => {
  const file = write(
    "multiplies",
    `export function setUp(node: any) {
      node.on("echo", () => {
        for (let i = 0; i < 2; i++) node.send(node.nodeId, { type: "echo" });
      });
    }`,
  );
  const { code, stdout } = await sim("1", "--node", file, "--seed", "1");
  assert(
    /^No verdict for seed 1: .* too many to simulate/.test(stdout),
    stdout,
  );
  assertEquals(code, 3);
  const all = await sim(
    "-w",
    "echo",
    "--node",
    file,
    "--nodes",
    "1",
    "--seed",
    "1",
    "--seeds",
    "1000",
    "--json",
  );
  assert(JSON.parse(all.stdout).seeds.failed.length < 1000);
});

test("sim: --node with a challenge says if a failure needs more clients on a node", async () => {
  const file = write(
    "own key",
    `export function setUp(node: any) {
      const kv = node.kv("lin-kv");
      node.on("add", async ({ body: { delta } }: any) => {
        await kv.write(node.nodeId, await kv.readOr(node.nodeId, 0) + delta);
        return {};
      });
      node.on("read", async () => {
        let value = 0;
        for (const id of node.nodeIds) value += await kv.readOr(id, 0);
        return { value };
      });
    }`,
  );
  const { stdout } = await sim("4", "--node", file, "--ops", "20");
  assertStringIncludes(stdout, "This run has 2 clients on one node.");
});

test("sim: --node counts the clients of the run, even if the whole challenge has fewer", async () => {
  const file = write(
    "last echo",
    `export function setUp(node: any) {
      let echo: unknown;
      node.on("echo", async ({ body }: any) => {
        echo = body.echo;
        await new Promise((resolve) => node.after(10, resolve));
        return { echo };
      });
    }`,
  );
  const { stdout } = await sim("1", "--node", file, "--ops", "20");
  assertStringIncludes(stdout, "This run has 2 clients on one node.");
});
