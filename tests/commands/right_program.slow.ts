/** A verdict is about the user's program and the challenge that was asked for, and scripts always get one. */
import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { type Gyre, startGyre } from "../gallery/gyre.ts";
import { test } from "../support/permissions.ts";
import { Project } from "../support/project.ts";
import { words } from "./helpers.ts";
import { byForm } from "../support/form.ts";

/** Returns a node for Deno whose `reply` gets the fields that `code` sets. */
const nodeWith = (code: string) => `#!/usr/bin/env -S deno run
import { createInterface } from "node:readline";
import process from "node:process";
const messages = [];
function handle({ src, dest, body }) {
  const reply = { type: body.type + "_ok", in_reply_to: body.msg_id };
  ${code}
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
}
function unrelated() {
  return 1;
}
createInterface({ input: process.stdin }).on("line", (line) => handle(JSON.parse(line)));
`;
const LONER = nodeWith(
  'if (body.type === "broadcast") messages.push(body.message); if (body.type === "read") reply.messages = messages;',
);

/** All tests share one process, which loads Gyre only once. */
let gyre: Gyre | undefined;
Deno.test.afterAll(async () => await gyre?.[Symbol.asyncDispose]());

async function gyreIn(files: Record<string, string>, line: string) {
  await using project = new Project();
  for (const [name, text] of Object.entries(files)) project.write(name, text);
  gyre ??= startGyre(false);
  const { code, stdout } = await gyre.run(project.dir, words(line));
  const json = () =>
    stdout.trimEnd().split("\n").map((text) => JSON.parse(text));
  return { code, stdout, json };
}

test("--json has a line for each challenge, whatever keeps it from running", async () => {
  const several = { "a/main.js": LONER, "b/main.js": LONER };
  const cases: [Record<string, string>, string, string[]][] = [
    [{ "README.md": "# To do" }, "test 3c --bin .", ["no-program"]],
    [{ "README.md": "# To do" }, "sim 3a 3b", ["no-program", "no-program"]],
    [{}, "leaks 3c --bin missing.py", ["no-program"]],
    [several, "test -w broadcast --bin .", ["ambiguous"]],
    [several, "test 3c", ["ambiguous"]],
    [{ "main.js": LONER, "gyre.json": "[" }, "test 3c", ["refused"]],
    [{ "node.ts": "not code" }, "sim --node node.ts -w echo", ["not-started"]],
  ];
  for (const [files, line, verdicts] of cases) {
    const { code, json } = await gyreIn(files, `${line} --json`);
    assertEquals(json().map(({ verdict }) => verdict), verdicts, line);
    assertEquals([code === 0, json()[0].passed], [false, false], line);
  }
  const { json } = await gyreIn(several, "test 3c --json");
  assertEquals(json()[0].candidates, ["a/main.js", "b/main.js"]);
});

test("--strict fails a challenge that gyre.json has made easier", async () => {
  const options = { "node-count": 1, "time-limit": 1, "recovery-time": 0 };
  const files = {
    "main.js": LONER,
    "gyre.json": JSON.stringify({
      challenges: { "3c": { bin: "main.js", options } },
    }),
  };
  for (const command of ["test 3c", `sim 3c --seeds ${byForm(1, 2)}`]) {
    assertEquals((await gyreIn(files, command)).code, 0, command);
    const { code, json } = await gyreIn(files, `${command} --strict --json`);
    assertEquals([code, json()[0].passed], [1, false], command);
    assertMatch(
      json()[0].text.join(),
      /--strict allows no change of --node-count/,
    );
  }
});

test("gyre sim tests the program of the folder, and finds out that it solves the exercise", async () => {
  const files = {
    "main.js": nodeWith("reply.count = reply.pending = 0;").replace(
      "const reply",
      "if (!/init|pending_count|send_fire/.test(body.type)) return;\n  const reply",
    ),
  };
  for (const line of byForm(["sim"], ["sim -w callbacks", "sim"])) {
    const { code, stdout } = await gyreIn(
      files,
      `${line} --seeds ${byForm(1, 2)} --shrink-seconds 0`,
    );
    assertEquals(code, 1, stdout);
    assertMatch(stdout, /Repeat: .*main\.js/);
  }
});

test("a crash is marked in its function, although a string has a separator that ends a line", async () => {
  const code = nodeWith(
    'if (body.type === "echo") reply.echo = body.missing.text;',
  )
    .replace(
      "const messages",
      'const pasted = "a\u2028b\u2028c\u2029d";\nconst messages',
    );
  const { stdout } = await gyreIn({ "main.js": code }, "test 1 --time-limit 1");
  assertStringIncludes(stdout, ", in handle\n");
  assertMatch(stdout, /> +\d+ \| .*body\.missing\.text/);
});
