import { assert, assertEquals, assertThrows } from "@std/assert";
import {
  buildLoginInstructions,
  forgetLogin,
  hasCredentialsOrTls,
  readLogin,
} from "../../../lib/protocols/nats/login.ts";
import { UsageError } from "../../../lib/util/usage.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const fromEnv = (env: Record<string, string>) =>
  readLogin(undefined, undefined, env);
const fromUrl = (NATS_URL: string) => fromEnv({ NATS_URL });

test("login: --nats precedes NATS_URL, which precedes the default", () => {
  assertEquals(readLogin("a", undefined, { NATS_URL: "b" }).servers, [
    "a:4222",
  ]);
  assertEquals(fromUrl("nats://host:65535/, [::1]").servers, [
    "host:65535",
    "[::1]:4222",
  ]);
  assertEquals(fromUrl("").servers, ["127.0.0.1:4222"]);
});

test("login: --user precedes the URL's login, which precedes the variables", () => {
  const env = { NATS_USER: "u", NATS_PASSWORD: "p", NATS_TOKEN: "t" };
  function read(NATS_URL: string, option?: string) {
    const { user, password, token } = readLogin(undefined, option, {
      ...env,
      NATS_URL,
    });
    return [user, password, token];
  }
  assertEquals(read("a"), ["u", "p", "t"]);
  assertEquals(read("ann:x:%2C@a,b"), ["ann", "x:,", "t"]);
  assertEquals(read("ann:x@a,ann:x@b", "bob"), ["bob", "x", "t"]);
  assertEquals(read("token@a"), ["u", "p", "token"]);
});

test("login: a wrong address is quoted, with its source", () => {
  for (const address of ["b:65536", "b:x", "b c", "http://b"]) {
    assertThrows(
      () => readLogin(`a, ${address}`, undefined, {}),
      UsageError,
      `--nats must be HOST:PORT with a port up to 65535, such as 127.0.0.1:4222, not '${address}'`,
    );
  }
});

test("login: no error shows a password, and --nats takes none", () => {
  for (const url of ["ann:12,hush@a", "ann:hush%@a", "ann:hush@a:x"]) {
    const { message } = assertThrows(
      () => fromUrl(url),
      UsageError,
      "NATS_URL must be nats://USER:PASSWORD@",
    );
    assert(!message.includes("hush"));
  }
  assertThrows(
    () => readLogin("ann:hush@a", undefined, {}),
    UsageError,
    "--nats must not contain a login",
  );
});

test("login: one address with tls:// encrypts all", () => {
  assertEquals([fromUrl("a,TLS://b").tls, fromUrl("a").tls], [{}, undefined]);
  assertEquals([fromUrl("tls://b"), fromUrl("a")].map(hasCredentialsOrTls), [
    true,
    false,
  ]);
});

test("login: certificates and credentials come from files", () => {
  const folder = temporaryFolder();
  function file(text: string) {
    Deno.writeTextFileSync(`${folder}/${text}.pem`, text);
    return `${folder}/${text}.pem`;
  }
  const login = fromEnv({
    NATS_CA: file("a"),
    NATS_CERT: file("b"),
    NATS_KEY: file("c"),
    NATS_CREDS: file("d"),
  });
  assertEquals(
    [login.tls, login.credentials],
    [{
      ca: "a",
      cert: "b",
      key: "c",
    }, "d"],
  );
  assertEquals(fromEnv({ NATS_CA: file("") }).tls, {});
  assertThrows(
    () => fromEnv({ NATS_CA: `${folder}/missing` }),
    UsageError,
    "NATS_CA must name a file that can be read: ",
  );
});

test("login: another command gets addresses as options, and secrets as variables", () => {
  const env = { NATS_URL: "t@a", NATS_USER: "u", NATS_CA: "ca", NATS_KEY: "" };
  assertEquals(buildLoginInstructions(undefined, undefined, env), {
    options: {},
    variables: ["NATS_URL", "NATS_USER", "NATS_CA"],
  });
  assertEquals(buildLoginInstructions("b", "ann", env), {
    options: { "--nats": "b", "--user": "ann" },
    variables: ["NATS_CA"],
  });
  assertEquals(buildLoginInstructions(undefined, undefined, {}), {
    options: {},
    variables: [],
  });
});

test("login: forgetting it keeps the other variables", () => {
  const env: Record<string, string> = { NATS_TOKEN: "t", HOME: "h" };
  forgetLogin(env);
  assertEquals(env, { HOME: "h" });
});
