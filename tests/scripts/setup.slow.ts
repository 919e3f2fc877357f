/** `deno task setup`, in a copy of its files, with a local JSR server. */
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { assertEquals, assertStringIncludes } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import { type Outcome, outcome } from "../support/outcome.ts";
import { hasPermissions, test } from "../support/permissions.ts";

const root = new URL("../../", import.meta.url);
const UNREACHABLE = "http://127.0.0.1:1/";
const USE = `import { TextLineStream } from "@std/streams/text-line-stream";
import { assertEquals } from "@std/assert";
console.log(TextLineStream.name, assertEquals.name, "real" in TextLineStream);`;

/** A temporary copy of the setup script's files, where it installs the packages. */
class Copy implements AsyncDisposable {
  readonly #dir = Deno.makeTempDirSync({ prefix: "gyre-setup-" });

  constructor() {
    for (
      const path of [
        "scripts/setup.ts",
        "scripts/standins/assert.ts",
        "lib/core/stdio/text_line_stream.ts",
      ]
    ) this.write(path, Deno.readTextFileSync(new URL(path, root)));
    // `packages.slow.ts` tests the packages from npm.
    this.write("scripts/packages.ts", "export function fetchPackages() {}");
    // Without the workspace, because Deno before 2.9 requires its members.
    this.write("deno.json", JSON.stringify({ ...config, workspace: [] }));
    this.write("use.ts", USE);
  }

  write(path: string, text: string): void {
    Deno.mkdirSync(dirname(`${this.#dir}/${path}`), { recursive: true });
    Deno.writeTextFileSync(`${this.#dir}/${path}`, text);
  }

  read(path: string): string {
    return Deno.readTextFileSync(`${this.#dir}/${path}`);
  }

  /** The text files in a folder and in those below it. */
  list(path: string): string[] {
    return readdirSync(`${this.#dir}/${path}`, { recursive: true }).map(String)
      .filter((name) => /\.(json|ts)$/.test(name));
  }

  /** Marks the copy's stand-ins, so that they can represent the real packages. */
  alter(): void {
    const path = "lib/core/stdio/text_line_stream.ts";
    this.write(
      path,
      this.read(path).replace("{\n", "{\n  static real = true;\n"),
    );
  }

  deno(jsr: string, ...args: string[]): Promise<Outcome> {
    return outcome([Deno.execPath(), ...args], {
      cwd: this.#dir,
      // A separate cache, so that nothing from the fake JSR remains after the test.
      env: {
        DENO_DIR: `${this.#dir}/cache`,
        JSR_URL: jsr,
        NO_PROXY: "127.0.0.1",
      },
    });
  }

  /** Runs the setup and returns its stderr. */
  async setUp(jsr: string, ...dir: string[]): Promise<string> {
    const args = ["run", "--no-config", "--quiet", "-A", "scripts/setup.ts"];
    const { stdout, stderr } = await this.deno(jsr, ...args, ...dir);
    assertEquals(stdout, ""); // reserved for the node's messages
    return stderr;
  }

  /** Imports the packages without a network; returns which ones are installed. */
  async installed(jsr: string, dir = "."): Promise<"real" | "stand-ins"> {
    const config = `${dir}/deno.json`;
    const args = ["--quiet", "--cached-only", "--config", config, "use.ts"];
    const { stdout, stderr } = await this.deno(jsr, "run", ...args);
    assertEquals(stderr, "");
    const [stream, assert, real] = stdout.trim().split(" ");
    assertEquals([stream, assert], ["TextLineStream", "assertEquals"]);
    return real === "true" ? "real" : "stand-ins";
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.#dir, { recursive: true });
  }
}

/** Creates the files of a JSR whose packages differ from the stand-ins. */
async function registry(): Promise<(path: string) => string> {
  await using copy = new Copy();
  copy.alter();
  await copy.setUp(UNREACHABLE); // creates the directory structure of JSR
  const files = new Map<string, string>();
  for (const path of copy.list("vendor/http_127.0.0.1_1")) {
    const name = path.replaceAll("\\", "/");
    files.set(`/${name}`, copy.read(`vendor/http_127.0.0.1_1/${name}`));
  }
  return (path) => files.get(path) ?? "";
}

/** Serves `body(path)` for each path; an empty text is a 404. */
function serve(body: (path: string) => string | Promise<string>) {
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      const { pathname } = new URL(request.url);
      const text = await body(pathname);
      const type = text.startsWith("<")
        ? "text/html"
        : pathname.endsWith(".json")
        ? "application/json"
        : "text/typescript";
      return new Response(text, {
        status: text === "" ? 404 : 200,
        headers: { "content-type": type },
      });
    },
  );
  return Object.assign(server, {
    url: `http://127.0.0.1:${server.addr.port}/`,
  });
}

const files = hasPermissions ? await registry() : () => "";

test("setup installs the real packages once if JSR is reachable", async () => {
  let requests = 0;
  await using jsr = serve((path) => (requests++, files(path)));
  await using copy = new Copy();
  assertEquals(
    await copy.setUp(jsr.url),
    `setup: @std/streams and @std/assert from ${jsr.url}\n`,
  );
  assertEquals(await copy.installed(jsr.url), "real");
  requests = 0;
  assertEquals(await copy.setUp(jsr.url), "");
  assertEquals(requests, 0);
});

test("setup installs stand-ins until JSR is reachable", async () => {
  let reachable = false;
  await using jsr = serve((path) => reachable ? files(path) : "");
  await using copy = new Copy();
  const said = await copy.setUp(jsr.url);
  assertStringIncludes(said, `can't be had from ${jsr.url} (`);
  assertStringIncludes(said, "using stand-ins\n");
  assertEquals(await copy.installed(jsr.url), "stand-ins");
  assertEquals(await copy.setUp(jsr.url), ""); // nothing to do
  assertEquals(await copy.installed(jsr.url), "stand-ins");
  reachable = true;
  assertStringIncludes(await copy.setUp(jsr.url), `from ${jsr.url}\n`);
  assertEquals(await copy.installed(jsr.url), "real");
});

test("only the first deno task start waits for a silent registry, and deno task setup tries it again", async () => {
  const silence = Promise.withResolvers<void>();
  let requests = 0;
  await using jsr = serve(async (path) => {
    requests++;
    await silence.promise;
    return files(path);
  });
  await using copy = new Copy();
  // Without the packages from npm, which `deno task` would download.
  const { "@nats-io/transport-node": _, ...imports } = config.imports;
  copy.write(
    "deno.json",
    JSON.stringify({ imports, tasks: config.tasks, vendor: true, lock: false }),
  );
  copy.write("main.ts", USE);
  const task = (name: string) => copy.deno(jsr.url, "task", "--quiet", name);
  const first = await task("start");
  silence.resolve();
  assertStringIncludes(first.stderr, "using stand-ins");
  requests = 0;
  const second = await task("start");
  assertEquals(
    [second.stdout, requests],
    ["TextLineStream assertEquals false\n", 0],
  );
  await task("setup");
  assertEquals(await copy.installed(jsr.url), "real");
});

test("setup with a directory installs the packages in that project, and in a clone that has none", async () => {
  await using jsr = serve(files);
  await using copy = new Copy();
  copy.write("project/deno.json", copy.read("deno.json"));
  assertStringIncludes(
    await copy.setUp(UNREACHABLE, "project"),
    "using stand-ins\n",
  );
  assertEquals(await copy.installed(UNREACHABLE, "project"), "stand-ins");
  assertStringIncludes(await copy.setUp(jsr.url, "project"), "from http:");
  assertEquals(await copy.installed(jsr.url, "project"), "real");
  assertEquals(await copy.installed(UNREACHABLE), "stand-ins");
});

test("setup reinstalls a changed stand-in", async () => {
  await using copy = new Copy();
  await copy.setUp(UNREACHABLE);
  copy.alter();
  assertStringIncludes(await copy.setUp(UNREACHABLE), "using stand-ins");
  assertEquals(await copy.installed(UNREACHABLE), "real");
});

for (
  const [name, body, reason] of [
    ["replies with HTML", () => "<html>Please log in</html>", "not valid JSON"],
    ["replies with 404", () => "", "(status 404)"],
    ["lacks the version", () => '{"versions":{}}', "it has no @std/"],
    [
      "loses the sources",
      (path: string) => path.endsWith(".ts") ? "" : files(path),
      ".ts",
    ],
    [
      "serves other sources than it lists",
      (path: string) => path.endsWith(".ts") ? files(path) + "//" : files(path),
      "ntegrity check failed",
    ],
  ] as const
) {
  test(`setup installs stand-ins and prints the reason if JSR ${name}`, async () => {
    await using jsr = serve(body);
    await using copy = new Copy();
    const said = await copy.setUp(jsr.url);
    assertStringIncludes(said, reason);
    assertStringIncludes(said, "using stand-ins");
    assertEquals(said.split("\n").length, 2);
    assertEquals(await copy.installed(jsr.url), "stand-ins");
  });
}

test("setup accepts a JSR URL with a path", async () => {
  await using jsr = serve((path) => files(path.replace("/mirror/", "/")));
  await using copy = new Copy();
  const url = `${jsr.url}mirror`; // the final slash is optional, as in Deno
  assertStringIncludes(await copy.setUp(url), `from ${url}/\n`);
  assertEquals(await copy.installed(url), "real");
});
