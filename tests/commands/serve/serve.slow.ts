/** A challenge from its command line to `gyre serve`, with real processes. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { nodeArguments, startGyreTest } from "../../support/runner/program.ts";
import { test } from "../../support/permissions.ts";

const SERVE = [
  ...["run", "--no-check", "-A", fileURLToPath(new URL("main.ts", root))],
  "serve",
];
const MAELSTROM_RUN = "echo/20200101T000000.000+0100";

/** Sends a path as it is. `fetch` would resolve its dots. */
async function request(port: string, path: string, host = "localhost") {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const headers = { host, connection: "close" };
    get({ host: "127.0.0.1", port, path, headers }, resolve)
      .on("error", reject);
  });
  const type = response.headers["content-type"];
  return { status: response.statusCode, type, body: await text(response) };
}

async function checkPages(port: string): Promise<void> {
  const { body: list } = await request(port, "/");
  assert(
    /deno[^<]*<\/td><td[^>]*>test<\/td><td[^>]*>1 echo<\/td><td class="unknown"[^]*>4711<[^]*no results/
      .test(list),
    list,
  );
  const [own, , other] = [...list.matchAll(/<td><a href="(.*?)"/g)]
    .map(([, href]) => href!);
  const report = await request(port, own!);
  assertStringIncludes(report.body, "Challenge 1, echo ·");
  assertStringIncludes(report.body, '<span class="word">passed, with ');
  assertStringIncludes(report.type!, "text/html");
  assertStringIncludes((await request(port, other!)).body, "&lt;b>.txt");
  const files = await request(port, `${own}?files`);
  assertStringIncludes(files.body, `href="${own}history.jsonl"`);
  const edn = await request(port, "/latest/results.edn");
  assertStringIncludes(edn.body, "\n :valid? true}");
  for (const path of ["/../private", "/%2e%2e%2fprivate", "/%", "/nothing"]) {
    assertEquals((await request(port, path)).status, 404, path);
  }
  assertEquals((await request(port, "/", "other.test")).status, 403);
}

test({
  name: "gyre test 1 --json stores a run, and gyre serve shows only the store",
  ignore: Deno.build.os === "windows",
  fn: async () => {
    const { child, directory: cwd, remove } = startGyreTest([
      ..."1 --json --seed 4711 --time-limit 1 --rate 50 --recovery-time 0"
        .split(" "),
      ...nodeArguments("none"),
    ]);
    const { code, stdout } = await child.output();
    const stored = Deno.readTextFileSync(
      join(cwd, "store/latest/results.json"),
    );
    assertEquals(
      [code, JSON.parse(new TextDecoder().decode(stdout))],
      [0, JSON.parse(stored)],
    );
    Deno.writeTextFileSync(join(cwd, "private"), "");
    Deno.mkdirSync(join(cwd, "store", MAELSTROM_RUN));
    Deno.writeTextFileSync(join(cwd, "store", MAELSTROM_RUN, "<b>.txt"), "");
    const server = new Deno.Command(Deno.execPath(), {
      args: [...SERVE, "--port", "0"],
      cwd,
      stdout: "piped",
    }).spawn();
    try {
      const reader = server.stdout.getReader();
      const line = new TextDecoder().decode((await reader.read()).value);
      await reader.cancel();
      await checkPages(/^2 runs: http:\/\/127\.0\.0\.1:(\d+)/.exec(line)![1]!);
    } finally {
      server.kill();
      await server.status;
      remove();
    }
  },
});

test("gyre serve without runs says where the report will be", async () => {
  const cwd = Deno.makeTempDirSync();
  const { code, stderr } = await outcome([Deno.execPath(), ...SERVE], { cwd });
  Deno.removeSync(cwd);
  assertEquals(code, 1);
  assertStringIncludes(stderr, "store/latest/index.html");
});
