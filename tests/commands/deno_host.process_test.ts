/** Permissions and binaries, on a made-up Deno. */
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import { denoHost } from "../../lib/commands/deno_host.ts";
import type { Host } from "../../lib/commands/dispatcher.ts";
import { test } from "../support/permissions.ts";
import { replaced } from "../support/replaced.ts";
import { folderWith } from "../support/languages/fakes.ts";
import { captureConsole } from "./helpers.ts";

/** Calls the host of `main` in a Deno that has only some permissions. */
async function onDeno(
  call: (host: Host) => unknown,
  {
    main = "/g/main.ts",
    standalone = false,
    granted = [] as string[],
    isTerminal = false,
    variables = [] as string[],
    asked = [] as object[],
  } = {},
) {
  const revoked: string[] = [];
  using printed = captureConsole();
  using _ = replaced(Deno, {
    build: { standalone },
    execPath: () => "/bin/deno",
    env: { has: (name: string) => variables.includes(name), get() {} },
    stdin: { isTerminal: () => isTerminal },
    permissions: {
      querySync(permission: { name: string }) {
        asked.push(permission);
        return {
          state: granted.includes(permission.name) ? "granted" : "prompt",
        };
      },
      revokeSync: ({ name }: { name: string }) => revoked.push(name),
    },
  } as never);
  const result = await call(
    denoHost(
      { url: `file://${main}`, filename: main, dirname: "/g" } as ImportMeta,
      "1",
    ),
  );
  return { result, printed: printed.lines, revoked: revoked.join(" ") };
}

test("host: printed commands start Gyre as the user did", async () => {
  const self = async (deno = {}) =>
    (await onDeno((host) => host.self(), deno)).result;
  const args = ["run", "-A", "/g/main.ts"];
  assertEquals(await self(), {
    typed: ["deno", ...args],
    file: "/bin/deno",
    args,
  });
  assertEquals(await self({ variables: ["GYRE_INSTALLED"] }), {
    typed: ["gyre"],
    file: "/bin/deno",
    args,
  });
  assertEquals(await self({ standalone: true }), {
    typed: ["gyre"],
    file: "/bin/deno",
    args: [],
  });
});

test("host: a command is refused if its module can't be loaded", async () => {
  const before = async (deno = {}) => {
    const { result, printed } = await onDeno(
      (host) => host.beforeCommand!("sim"),
      deno,
    );
    return [result, ...printed];
  };
  assertEquals([await before(), await before({ standalone: true })], [[
    2,
    "! gyre: the command 'sim' needs permissions: use deno run -A, or deno task gyre sim",
  ], [
    2,
    "! gyre: this binary has no command 'sim', as deno compile alone built it: run deno task compile, and use dist/gyre",
  ]]);
  for (
    const deno of [{ granted: ["read"] }, { isTerminal: true }, {
      standalone: true,
      main: "/g/main.js",
    }]
  ) {
    assertEquals(await before(deno), [undefined]);
  }
});

test("host: a node gives up all permissions, except those for its journal", async () => {
  const before = (args: string[], deno = {}) =>
    onDeno((host) => host.beforeNode!(args), deno);
  assertEquals(
    (await before(["echo"])).revoked,
    "run env read write net sys ffi import",
  );
  for (const args of [["--journal", "d"], ["lin-kv", "--journal=d"]]) {
    assertEquals(
      (await before(args, {
        standalone: true,
        granted: ["write", "env", "read"],
      })).revoked,
      "run env net sys ffi import",
    );
  }
  assertEquals(await before(["--journal", "d"], { standalone: true }), {
    result: 2,
    printed: [
      "! gyre: this binary may not write the files of --journal, as deno compile alone built it: run deno task compile, and use dist/gyre",
    ],
    revoked: "",
  });
});

test("host: a binary's node loads the probe beside GYRE_PROBE, if it may read both", async () => {
  const folder = folderWith({
    "gyre_probe.cjs": 'console.log(typeof require("node:path").join)',
  });
  const printedWith = async (granted: string[], standalone = true) =>
    (await onDeno((host) => {
      Deno.env.get = (name) =>
        name === "GYRE_PROBE" ? join(folder, "requests") : undefined;
      return host.beforeNode!([]);
    }, { standalone, granted })).printed;
  assertEquals(await printedWith(["env", "read"]), ["function"]);
  assertEquals(await printedWith(["env"]), []);
  assertEquals(await printedWith(["read"]), []);
  assertEquals(await printedWith(["env", "read"], false), []);
});

test("host: only the exact flag --journal keeps permissions, and a binary must be allowed to write its folder", async () => {
  const keepsFiles = async (...args: string[]) =>
    !(await onDeno((host) => host.beforeNode!(args))).revoked.includes("write");
  assertEquals([
    await keepsFiles("--journal", "d"),
    await keepsFiles("--journals", "d"),
    await keepsFiles("--journal"),
  ], [true, false, false]);
  for (const args of [["--journal", "a=b"], ["x", "--journal=a=b"]]) {
    const asked: object[] = [];
    await onDeno((host) => host.beforeNode!(args), { standalone: true, asked });
    assertEquals(asked, [{ name: "write", path: "a=b" }]);
  }
});

test("host: Gyre from a URL needs no permission to load a command, and starts itself by that URL", async () => {
  const url = "https://example.com/main.ts";
  const { result } = await onDeno(() => {
    const host = denoHost({ url } as ImportMeta, "1");
    return [host.beforeCommand!("sim"), host.self().args];
  });
  assertEquals(result, [undefined, ["run", "-A", url]]);
});

test("host: an empty --journal= does not take the next argument as its folder", async () => {
  const { revoked } = await onDeno((host) =>
    host.beforeNode!(["--journal=", "lin-kv"])
  );
  assertEquals(revoked, "run env read write net sys ffi import");
});
