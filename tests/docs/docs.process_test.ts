/**
 * Runs the commands of the README and of docs/reaper.md, and compares their output.
 * Those that need the binary run only if `GYRE_BIN` names it, as in CI.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { TextLineStream } from "@std/streams/text-line-stream";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { documented, patternOf } from "../support/documented.ts";
import { NPX_DENO, succeedTyped } from "../support/ordinary_shell.ts";
import { readFromRoot, root } from "../support/root.ts";
import { test, variable } from "../support/permissions.ts";
import { filesLike } from "../support/files.ts";
import { outcome } from "../support/outcome.ts";
import { SAMPLES } from "../support/samples.ts";

const NPX = NPX_DENO.join(" ");
const binary = variable("GYRE_BIN");

/** Returns a page's blocks of commands, each with the lines of the output below it. */
function blocksOf(path: string) {
  const blocks = readFromRoot(path).matchAll(
    /^```sh\n([^`]*)```\n(?:\n```text\n([^`]*)\n```)?/gm,
  );
  return Array.from(
    blocks,
    ([, script, output]) => ({
      script: script!,
      output: output?.split("\n") ?? [],
    }),
  );
}

/** Returns the part of the README that a reader sees without scrolling. */
function firstScreen(): string {
  return readFromRoot("README.md").split("\n").slice(0, 24).join("\n");
}

/** Hides the figures that differ between runs. */
const steady = (line: string) => line.replace(/\d+(?= ms old)/g, "N");

/** Separates messages from log lines. Different threads may write stdout and stderr, in either order. */
function byStream(lines: string[]) {
  return Object.groupBy(
    lines,
    (line) => line.startsWith("{") ? "stdout" : "stderr",
  );
}

/** Runs a conversation with a node. Instead of sleeping, it waits for the reaper. */
async function converse(script: string): Promise<string[]> {
  const command = script.replace(/(npx -y )?deno\S*/, `"${Deno.execPath()}"`)
    .replace(
      /sleep \d+/,
      "cat",
    );
  const child = new Deno.Command("sh", {
    args: ["-c", `(${command}) 2>&1`],
    cwd: fileURLToPath(root),
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const lines: string[] = [];
  const output = child.stdout.pipeThrough(new TextDecoderStream()).pipeThrough(
    new TextLineStream(),
  );
  for await (const line of output) {
    if (line.startsWith("{") || line.includes(": reaped ")) {
      lines.push(steady(line));
    }
    if (line.includes(": reaped ")) await child.stdin.close();
  }
  await child.stdin.close().catch(() => {}); // it is still open if nothing was reaped
  assertEquals((await child.status).code, 0);
  return lines;
}

for (
  const [path, count] of [["README.md", 1], ["docs/reaper.md", 2]] as const
) {
  test({
    name: `${path}: the node answers as shown`,
    ignore: Deno.build.os === "windows",
    async fn() {
      const blocks = blocksOf(path).filter(({ script }) =>
        script.includes("task -q start")
      );
      assertEquals(blocks.length, count);
      await Promise.all(blocks.map(async ({ script, output }) => {
        const expected = output.map(steady);
        assertEquals(byStream(await converse(script)), byStream(expected));
      }));
    },
  });
}

test("README.md: the command for the exercise shows both samples passing", async () => {
  const command = /^npx \S+ \S+ (.*?) +# .*both samples/m.exec(firstScreen());
  assert(command, "the first screen has no command for the samples");
  const { code, stdout } = await outcome(
    [Deno.execPath(), ...command[1]!.split(" ")],
    { cwd: root },
  );
  assertEquals(code, 0, stdout);
  for (const { name } of SAMPLES) {
    assertStringIncludes(stdout, `sample case: ${name} ... ok`);
  }
});

test({
  name: "README.md: the commands of the binary work as shown",
  ignore: binary === undefined || Deno.build.os === "windows",
  async fn() {
    const dir = Deno.makeTempDirSync({ prefix: "gyre-readme-" });
    Deno.mkdirSync(`${dir}/gyre/dist`, { recursive: true });
    Deno.symlinkSync(Deno.realPathSync(binary!), `${dir}/gyre/dist/gyre`);
    const blocks = blocksOf("README.md").filter(({ script }) =>
      script.includes("dist/gyre")
    );
    assertEquals(blocks.length, 1);
    // The binary is built already, and takes Maelstrom's options.
    const prelude =
      `set -e; npx() { :; }; maelstrom() { "\${MAELSTROM:-dist/gyre}" "$@"; }`;
    const output = await succeedTyped(
      ["sh", "-c", `${prelude}\n${blocks[0]!.script}\ndist/gyre new my-node`],
      { cwd: `${dir}/gyre`, env: { MAELSTROM: variable("MAELSTROM") ?? "" } },
    );
    assert(output.includes("Valid: both sample cases match"), output);
    assert(Deno.statSync(`${dir}/gyre/my-node/node.ts`).isFile);
    Deno.removeSync(dir, { recursive: true });
  },
});

test("the README shows the reaper's log, and then a tour of the code that starts at the reaper", () => {
  const [start = ""] = readFromRoot("README.md").split("\n## Testing");
  assertStringIncludes(start, "reaped 1 expired callback");
  const tour = start.slice(start.indexOf("## Reading the code"));
  const links = [...tour.matchAll(/\[(?:`(\w+)`|.*?)\]\((.*?)\)/g)];
  assertEquals(links[0]![2], "lib/core/rpc/reaper.ts");
  const texts = links.map(([, name, path]) =>
    name ? functionIn(readFromRoot(path!), name) : readFromRoot(path!)
  );
  assert(
    texts.some((text) => text.includes("new Node(")),
    "it skips the node's creation",
  );
});

/** Returns the source of a function or method. */
function functionIn(source: string, name: string): string {
  const pattern = `^( *)(?:export )?(?:async function )?${name}\\(.*?^\\1}\n`;
  const found = new RegExp(pattern, "ms").exec(source);
  assert(found, `there is no function ${name}`);
  return found[0];
}

test("the node of docs/reaper.md answers null when its RPC times out, and keeps no callback", async () => {
  const source = documented("docs/reaper.md", "import { ErrorCode,");
  const { setUp } = await import(
    `data:text/typescript,${encodeURIComponent(source)}`
  );
  const tested = new TestNode(setUp);
  await tested.deliver({ src: "c1", body: { type: "ask", msg_id: 7 } });
  await tested.advance(1999);
  assertEquals(tested.sent().map(({ dest }) => dest), ["n2"]);
  await tested.advance(1);
  const { type, value } = tested.sent()[0]!.body;
  assertEquals([type, value, tested.node.pendingCount], ["ask_ok", null, 0]);
});

test("the README starts with Gyre, and its first screen has the exercise, the two commands and the reaper at work", () => {
  const lines = readFromRoot("README.md").split("\n");
  assert(lines[2]!.startsWith("Gyre is "));
  const screen = firstScreen();
  assertStringIncludes(screen, "exercise");
  assert(screen.includes(`${NPX} task demo`));
  assert(screen.includes(`${NPX} task test`));
  assertStringIncludes(screen, "](docs/reaper.png)");
});

/** For each page, the gallery's programs whose output it shows. */
const SHOWN_FROM_GALLERY = {
  "docs/solutions/raft.md": [
    "entries/raft_vote_ignores_log.cjs",
    "entries/raft_follower_stays_behind.cjs",
  ],
  "docs/solutions/failures.md": [
    "programs/sender_falls_behind.py",
    "entries/callbacks_never_reaped.cjs",
    "programs/echo_locks_twice.py",
  ],
};

test("the guides show the gallery's real failures", () => {
  for (const [page, programs] of Object.entries(SHOWN_FROM_GALLERY)) {
    const blocks = readFromRoot(page).split(/^```\w*\n/m)
      .filter((block) => block.startsWith("$ gyre "));
    for (const program of programs) {
      const shown = blocks.find((block) => block.includes(basename(program)));
      assert(shown, `${page} doesn't show ${program}`);
      const printed = readFromRoot(`tests/gallery/${program}.out`);
      assert(patternOf(`…\n${shown.trimEnd()}`).test(printed), printed);
    }
  }
});

test("the index lists every page", () => {
  const index = readFromRoot("docs/README.md");
  const pages = filesLike(/\.md$/, "docs/")
    .map((path) => path.slice("docs/".length));
  assertEquals(
    pages.filter((path) => !index.includes(`](${path})`)).sort(),
    ["README.md"],
  );
});
