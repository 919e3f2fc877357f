/** Runs commands as people type them: on a terminal, and without the variables of CI. */
import { assertEquals } from "@std/assert";
import { stripVTControlCharacters } from "node:util";
import { quotedForSh } from "../../lib/tools/util/shell.ts";
import manifest from "../../package.json" with { type: "json" };
import { root } from "./root.ts";

/** The README's way to get Deno, in the version that package.json names. */
export const NPX_DENO = [
  "npx",
  "-y",
  /deno@[\d.]+/.exec(manifest.scripts.prepare)![0],
] as const;

/** The variables that a command inherits. The last two lines are for registries and certificates. */
const INHERITED = [
  /^(HOME|PATH)$/,
  /^(JSR_URL|DENORT_BIN|DENO_AUTH_TOKENS|npm_config_registry|(https?|no)_proxy)$/i,
  /^(DENO_CERT|DENO_TLS_CA_STORE|NODE_EXTRA_CA_CERTS|SSL_CERT_(FILE|DIR))$/,
];
/** The start of Deno's question for a permission. */
const PROMPT = /┏.*Deno requests/;

/** Other systems have no `script` of util-linux, and need more of their variables. */
const isLinux = Deno.build.os === "linux";

interface Options {
  cwd?: string | URL;
  env?: Record<string, string>;
  /** Typed on the terminal, and followed by Ctrl-D. */
  input?: string;
  /** Gets the output while the command runs. */
  print?: (text: string) => void;
}

function variables(): Record<string, string> {
  const inherited = Object.entries(Deno.env.toObject()).filter(([name]) =>
    isLinux
      ? INHERITED.some((pattern) => pattern.test(name))
      : name !== "CI" && name !== "NO_COLOR"
  );
  return { ...Object.fromEntries(inherited), TERM: "xterm-256color" };
}

function onTerminal(command: readonly string[]): string[] {
  const line = `stty cols 120 rows 40 -echo; exec ${
    command.map(quotedForSh).join(" ")
  }`;
  return ["script", "--quiet", "--return", "--command", line, "/dev/null"];
}

/**
 * Runs a command, and returns its exit code and its output without colours.
 *
 * @throws {Error} The command asks for a permission.
 */
export async function typeCommand(
  command: readonly string[],
  { cwd = root, env, input = "", print }: Options = {},
): Promise<{ code: number; output: string }> {
  const [program, ...args] = isLinux ? onTerminal(command) : command;
  const isBatchFile = Deno.build.os === "windows" && program === "npx";
  const child = new Deno.Command(isBatchFile ? "npx.cmd" : program!, {
    args,
    cwd,
    clearEnv: true,
    env: { ...variables(), ...env },
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const typed = new Blob([input]).stream().pipeTo(child.stdin)
    .catch(() => {}); // a program that ends without reading
  let output = "";
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    print?.(text);
    const lineStart = output.lastIndexOf("\n") + 1;
    output += text;
    if (PROMPT.test(output.slice(lineStart))) {
      child.kill("SIGKILL"); // The terminal hangs up, which ends the command.
      break;
    }
  }
  const [{ code }] = await Promise.all([child.status, typed]);
  output = stripVTControlCharacters(output).replaceAll("\r", "");
  const question = output.split("\n").find((line) => PROMPT.test(line));
  if (question) {
    throw new Error(`${command.join(" ")} asks for a permission: ${question}`);
  }
  return { code, output };
}

/** Runs a command as {@linkcode typeCommand} does, and returns its output. Fails if the exit code is not 0. */
export async function succeedTyped(
  command: readonly string[],
  options?: Options,
): Promise<string> {
  const { code, output } = await typeCommand(command, options);
  assertEquals(code, 0, `${command.join(" ")}: ${output}`);
  return output;
}
