/** The npm packages that set-up downloads, with a copy of the checkout and an empty cache. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import config from "../../deno.json" with { type: "json" };
import { findCache } from "../../scripts/packages.ts";
import { byForm } from "../support/form.ts";
import { type Outcome, outcome } from "../support/outcome.ts";
import { temporaryFolder, test } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { SAMPLES } from "../support/samples.ts";

const COPIED =
  "deno.json package.json main.ts lib playground scripts tests vendor";
const DOWNLOADING = "setup: downloading the npm packages of the tools\n";

/** Registers a test that downloads the packages, which Deno 2.7 may fail to do on a closed network. */
function onlineTest(name: string, fn: () => Promise<void>): void {
  test({ name, fn, ignore: Deno.version.deno.startsWith("2.7.") });
}

/** A copy of the checkout with a cache of its own. */
class Clone implements Disposable {
  readonly dir: string = temporaryFolder();
  cache: string = join(this.dir, "cache");
  isOnline: boolean = true;
  /** The first line of each request that Deno has tried while the clone was offline. */
  readonly requests: string[] = [];
  /** Closes every connection. */
  readonly #proxy = Deno.listen({ hostname: "127.0.0.1", port: 0 });

  constructor() {
    for (const name of COPIED.split(" ")) {
      cpSync(new URL(name, root), join(this.dir, name), { recursive: true });
    }
    this.#refuseConnections();
  }

  async #refuseConnections(): Promise<void> {
    for await (const connection of this.#proxy) {
      const bytes = new Uint8Array(1000);
      await connection.read(bytes);
      this.requests.push(new TextDecoder().decode(bytes).split("\r")[0]!);
      connection.close();
    }
  }

  deno(line: string, input: string = ""): Promise<Outcome> {
    const proxy = `http://127.0.0.1:${this.#proxy.addr.port}`;
    const offline = {
      HTTPS_PROXY: proxy,
      HTTP_PROXY: proxy,
      NO_PROXY: "",
      DENO_NO_UPDATE_CHECK: "1",
    };
    return outcome([Deno.execPath(), ...line.split(" ")], {
      cwd: this.dir,
      env: { DENO_DIR: this.cache, ...this.isOnline ? {} : offline },
      input,
    });
  }

  /** Runs the set-up, which must succeed, and returns what it says about npm. */
  async setUp(flag: string = ""): Promise<string> {
    const line = `run --no-config --quiet -A scripts/setup.ts ${flag}`;
    const { code, stdout, stderr } = await this.deno(line.trim());
    assertEquals([code, stdout], [0, ""], stderr);
    return stderr.replace(/^setup: @std.*\n/m, "");
  }

  [Symbol.dispose](): void {
    this.#proxy.close();
  }
}

test("set-up finds the cache that Deno uses", async () => {
  const { stdout } = await outcome([Deno.execPath(), "info", "--json"]);
  assertEquals(Deno.realPathSync(findCache()), JSON.parse(stdout).denoDir);
});

onlineTest(
  "after set-up, a test with its report, a search and deno test need no network",
  async () => {
    using clone = new Clone();
    assertEquals(await clone.setUp(), DOWNLOADING);
    clone.isOnline = false;
    const failed = await clone.deno(
      "run -A main.ts test 1 --time-limit 1 --seed 1 --bin tests/fixtures/verdicts/main.ts -- echo/extra-field",
    );
    assertEquals(failed.code, 1, failed.stdout + failed.stderr);
    assert(existsSync(join(clone.dir, "store/current/index.html")));
    // The empty cache makes each command transpile its modules. In the short form,
    // `repository/dependencies.process_test.ts` shows that set-up knows their packages.
    const others = [
      "run -A scripts/assets.ts player.txt",
      "run -A main.ts sim -w echo --seeds 1 --seed 1",
      "run -A main.ts leaks --help",
    ];
    const lines = [
      ...byForm([], others),
      `test --no-run --no-check ${config.test.include.join(" ")}`,
    ];
    for (const line of lines) {
      const { code, stderr } = await clone.deno(line);
      assertEquals(code, 0, `${line}: ${stderr}`);
    }
    assertEquals(clone.requests, []);
  },
);

onlineTest(
  "set-up downloads again only for another package or another cache",
  async () => {
    using clone = new Clone();
    assertEquals(await clone.setUp("--no-wait"), DOWNLOADING);
    assertEquals(await clone.setUp("--no-wait"), "");
    assertEquals(await clone.setUp(), "");

    clone.isOnline = false;
    const changes = {
      "lib/tools/languages/jvm/zip.ts": /(?<=npm:fflate@)[\d.]+/,
      "deno.json": /(?<=npm:preact@)[\d.]+/,
    };
    for (const [file, version] of Object.entries(changes)) {
      const path = join(clone.dir, file);
      const text = Deno.readTextFileSync(path);
      Deno.writeTextFileSync(path, text.replace(version, "0.1.0"));
      assertStringIncludes(await clone.setUp("--no-wait"), DOWNLOADING);
      Deno.writeTextFileSync(path, text);
    }
    assertEquals(await clone.setUp("--no-wait"), "");
    clone.cache = join(clone.dir, "other");
    assertStringIncludes(await clone.setUp("--no-wait"), DOWNLOADING);
  },
);

test("without a network, only deno task setup repeats a failed download, the node runs, and a command names the task", async () => {
  using clone = new Clone();
  clone.isOnline = false;
  assertStringIncludes(await clone.setUp("--no-wait"), "the download failed (");
  assertEquals(await clone.setUp("--no-wait"), "");
  const { input, expected } = SAMPLES[0]!;
  assertEquals((await clone.deno("run main.ts", input)).stdout, expected);
  assertStringIncludes(await clone.setUp(), "the download failed (");

  const { code, stderr } = await clone.deno("run --quiet -A main.ts test");
  match(stderr, /^gyre test: .*Run deno task setup in the clone/s);
  assertEquals(code, 1);
});
