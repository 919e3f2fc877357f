/** `gyre test --watch` as a process, through several rounds. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { lackOfNative } from "../../../../lib/tools/process/native/open.ts";
import { storedRuns } from "../../../../lib/tools/report/store/store.ts";
import { orElse } from "../../../../lib/util/or_else.ts";
import { hasPermissions, test } from "../../../support/permissions.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import {
  DUPLICATE_IDS,
  ECHO,
  gyreIn,
  nodeWith,
  UNIQUE_IDS,
} from "../../../support/commands/repository.ts";
import { IDLE, LAST_LINE, save, startWatch } from "./running_watch.ts";
import { isFull } from "../../../support/form.ts";

const isWindows = Deno.build.os === "windows";
const lacksVirtualTime = !hasPermissions || await lackOfNative() !== undefined;
/** The short form leaves the longest tests to the fast tests of this folder, which have the same rules. */
const isShort = !isFull;
const SOLUTIONS = {
  "deno.json": "{}",
  "echo.js": ECHO,
  "unique-ids.js": DUPLICATE_IDS,
};

test({
  name:
    "watch: a failure runs first with its seed, and only the latest runs stay",
  ignore: isWindows || isShort,
  fn: () =>
    inFolder(SOLUTIONS, async (cwd) => {
      const brief = "--time-limit 0.3 --rate 50";
      await gyreIn(cwd, `test 1 ${brief}`);
      const [other] = storedRuns(join(cwd, "store"));
      await using watch = startWatch(
        cwd,
        `test --watch 1 2 ${brief} --real-time`,
      );
      const first = await watch.until(IDLE);
      const [seed] = /--seed \d+/.exec(first)!;

      save(join(cwd, "unique-ids.js"), `${DUPLICATE_IDS}\n`);
      match(
        await watch.until(IDLE),
        RegExp(
          `unique-ids.js changed[^]*Challenge 2.*failed[^]*${seed}[^]*== Challenge 1`,
        ),
      );

      save(join(cwd, "gyre.json"), "{,}");
      match(await watch.until(IDLE), /gyre.json is not valid JSON/);
      Deno.removeSync(join(cwd, "gyre.json"));
      save(join(cwd, "unique-ids.js"), UNIQUE_IDS);
      await watch.until(/2 +unique-ids.js +passed[^]*watching/);

      assertEquals(await watch.interrupt(), 2);
      const runs = storedRuns(join(cwd, "store"));
      assertEquals(runs.map(({ workload }) => workload).sort(), [
        "echo",
        "echo",
        "unique-ids",
      ]);
      assertEquals(runs.at(-1), other);
      assert(existsSync(join(cwd, "store/latest/index.html")));
    }),
});

/** Gives concurrent requests the same id. It logs each start, with its process id. */
const LATE_COUNTER = `import { createInterface } from "node:readline";
import { appendFileSync } from "node:fs";
import process from "node:process";
appendFileSync(process.env.PIDS, process.pid + "\\n");
let count = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  const fields = body.type === "generate" ? { id: dest + count } : {};
  setTimeout(() => {
    count++;
    const reply = { type: body.type + "_ok", in_reply_to: body.msg_id, ...fields };
    console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
  }, 100);
}
`;

test({
  name:
    "watch: without virtual time, a search fails beside the test, and a save ends the nodes of both",
  ignore: isWindows || isShort,
  fn: () =>
    inFolder({ "deno.json": "{}", "ids.js": LATE_COUNTER }, async (cwd) => {
      const pids = join(cwd, "pids.log");
      // The test has one client, so only the search sends concurrent requests.
      const line =
        "test -w unique-ids --bin ids.js --node-count 1 --time-limit 86400 --watch";
      await using watch = startWatch(cwd, line, {
        GYRE_NATIVE: "off",
        PIDS: pids,
      });
      const first = await watch.until(/Short search of .* both got/);
      match(first, /running in real time, as GYRE_NATIVE=off/);

      save(join(cwd, "ids.js"), UNIQUE_IDS);
      await watch.until(/ids.js changed/);
      const started = Deno.readTextFileSync(pids).trim().split("\n").map(
        Number,
      );
      const isAlive = (pid: number) =>
        orElse(() => process.kill(pid, 0), false);
      assert(started.length > 1);
      assertEquals(started.filter(isAlive), []);
      await watch.until(/Short search of .* passed/);
    }),
});

test({
  name:
    "watch: a change cancels the run, and repeated Ctrl-C leaves no process and no file",
  ignore: isWindows,
  fn: () =>
    inFolder({
      "deno.json": "{}",
      "echo.js": nodeWith(
        '(console.error("pid", process.pid), { echo: body.echo })',
      ),
      "tmp/empty": "",
    }, async (cwd) => {
      await using watch = startWatch(
        cwd,
        "test 1 --watch --real-time --time-limit 86400 --log-stderr",
        { TMPDIR: join(cwd, "tmp") },
      );
      const nextPid = async () =>
        Number(/\d+\n$/.exec(await watch.until(/pid \d+\n/))![0]);
      const isRunning = (pid: number) =>
        orElse(() => process.kill(pid, 0), false);
      const first = await nextPid();
      save(join(cwd, "helper.js"), "");
      doesNotMatch(
        await watch.until(/helper.js changed/),
        /Challenge|watching/,
      );
      const second = await nextPid();
      assertEquals([first, second].map(isRunning), [false, true]);
      const pressing = setInterval(watch.signal, 5);
      await watch.interrupt().finally(() => clearInterval(pressing));
      assertEquals(isRunning(second), false);
      assertEquals(readdirSync(join(cwd, "tmp")), ["empty"]);
      assertEquals(storedRuns(join(cwd, "store")), []);
    }),
});

test({
  name: "watch: a new failure is printed while other rows still run",
  ignore: isWindows,
  fn: () =>
    inFolder({
      ...SOLUTIONS,
      "gyre.json":
        '{"challenges": {"2": {"bin": "unique-ids.js"}, "1": {"bin": "echo.js"}}}',
    }, async (cwd) => {
      await using watch = startWatch(
        cwd,
        "test 2 1 --watch --real-time --time-limit 100 --jobs 1",
      );
      doesNotMatch(await watch.until(/== 2\n.*both got 0/), /1: passed/);
      Deno.removeSync(join(cwd, "unique-ids.js"));
      doesNotMatch(await watch.until(/== 2\n.*does not exist/), /1: passed/);
    }),
});

// For each change, `../run_test.process_test.ts` covers the fallback, and the samples below reach it.
test({
  name:
    "watch: it uses virtual time, unless the program needs the real network",
  ignore: lacksVirtualTime || isShort,
  async fn() {
    using server = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const connecting = nodeWith(
      `await Deno.connect(${
        JSON.stringify(server.addr)
      }).then(() => ({ echo: body.echo }), () => new Promise((done) => setTimeout(done, 1e6)))`,
    );
    await inFolder({ "deno.json": "{}", "echo.js": ECHO }, async (cwd) => {
      await using watch = startWatch(cwd, "test 1 --watch --time-limit 0.3");
      match(
        await watch.until(IDLE),
        /in virtual time[^]*passed[^]* s in [\d.]+ s\./,
      );
      save(join(cwd, "echo.js"), connecting);
      const text = await watch.until(IDLE);
      match(text, /so it runs in real time\.\nChallenge 1, echo: passed/);
      doesNotMatch(text, /\d s in [\d.]+ s\./);
      match(await watch.until(LAST_LINE), /search: without a verdict/);
    });
  },
});

// For each change, `samples.process_test.ts` and `loop.process_test.ts` show that both are watched.
test({
  name: "watch: samples run again when they or the program change",
  ignore: isWindows || isShort,
  fn: () =>
    inFolder({
      "deno.json": "{}",
      "main.js": "console.log(1)",
      "s/input-1.txt": "",
      "s/expected-1.txt": "2",
    }, async (cwd) => {
      await using watch = startWatch(
        cwd,
        "test --samples s --bin main.js --watch",
      );
      match(await watch.until(IDLE), /«2»\n.*«1»/);
      save(join(cwd, "s/expected-1.txt"), "3");
      match(await watch.until(IDLE), /«3»\n.*«1»/);
      save(join(cwd, "main.js"), "console.log(3)");
      match(await watch.until(IDLE), /Valid: 1 sample passed/);
    }),
});

test({
  name: "watch: samples run in real time if the program needs the network",
  ignore: lacksVirtualTime,
  async fn() {
    using server = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    await inFolder({
      "deno.json": "{}",
      "main.js":
        `await Deno.connect({ port: ${server.addr.port} }); console.log(2)`,
      "task": "Input\n1\nOutput\n2",
    }, async (cwd) => {
      await using watch = startWatch(
        cwd,
        "test --samples task --bin main.js --watch",
      );
      const text = await watch.until(IDLE);
      match(text, /so it runs in real time/);
      match(text, /Valid: 1 sample passed/);
    });
  },
});

test({
  name:
    "watch: it waits for a program, searches before it tests, and gives both results",
  ignore: lacksVirtualTime || isShort,
  fn: () =>
    inFolder({ "deno.json": "{}" }, async (cwd) => {
      await using watch = startWatch(cwd, "test 1 --watch --time-limit 0.3");
      match(await watch.until(LAST_LINE), /search: not run\. Test: not run/);

      save(join(cwd, "echo.js"), nodeWith("{ eco: body.echo }"));
      match(
        await watch.until(/What failed: .*\n/),
        /Short search of 1: Seed \d+ fails.*'eco'[^]*search: failed\. Test: failed\.\nWhat failed: .*'eco'/,
      );
      assertEquals(storedRuns(join(cwd, "store")).length, 2);

      save(join(cwd, "echo.js"), ECHO);
      const text = await watch.until(LAST_LINE);
      match(
        text,
        /Not checked: other seeds[^]*search: passed, with --time-limit changed\. Test: passed, with /,
      );
      doesNotMatch(text, /running in virtual time|the program for/);
      assertEquals(storedRuns(join(cwd, "store")).length, 1);
    }),
});
