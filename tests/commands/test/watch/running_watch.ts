/** Drives `gyre test --watch` from outside. */
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { assert } from "@std/assert";
import { orElse } from "../../../../lib/util/or_else.ts";
import { quoted } from "../../../../lib/tools/util/shell.ts";
import { GYRE } from "../../../support/commands/repository.ts";

export const IDLE = /watching \d+ files?/;
export const LAST_LINE = /Short search: .*\n/;
const COMMAND = /^(Repeat:)? +\S.* sim \w+ --bin /;

/** Saves a file as many editors do: they write a new one, and rename it. */
export function save(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  Deno.writeTextFileSync(`${path}~`, text);
  Deno.renameSync(`${path}~`, path);
}

/** Starts a watch, with stdout and stderr in one stream. */
export function startWatch(
  cwd: string,
  line: string,
  env = {},
  gyre: readonly string[] = GYRE,
) {
  const child = new Deno.Command("sh", {
    args: ["-c", 'exec "$@" 2>&1', "sh", ...gyre, ...line.split(" ")],
    cwd,
    env: { NO_COLOR: "1", ...env },
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const reader = child.stdout.pipeThrough(new TextDecoderStream()).getReader();
  const keyboard = child.stdin.getWriter();
  let unread = "";
  const signal = () => orElse(() => child.kill("SIGINT"), undefined);
  const ended = async () => {
    while (!(await reader.read()).done);
    await keyboard.close().catch(() => {});
    return (await child.status).code;
  };
  const interrupt = () => {
    signal();
    return ended();
  };
  return {
    /** Returns the output since the last call, up to a pattern. */
    async until(pattern: RegExp): Promise<string> {
      while (!pattern.test(unread)) {
        const { done, value } = await reader.read();
        assert(!done, `the watch has ended: ${unread}`);
        unread += value;
      }
      const { index, 0: found } = pattern.exec(unread)!;
      const text = unread.slice(0, index + found.length);
      unread = unread.slice(text.length);
      return text;
    },
    type: (text: string) => keyboard.write(new TextEncoder().encode(text)),
    signal,
    kill: () => child.kill("SIGKILL"),
    ended,
    interrupt,
    [Symbol.asyncDispose]: async () => void await interrupt(),
  };
}

/** Starts a watch on a terminal. That needs Linux. */
export function watchOnTerminal(
  cwd: string,
  line: string,
  { columns, rows } = { columns: 80, rows: 24 },
  env = {},
) {
  const command = `stty cols ${columns} rows ${rows}; exec ${
    GYRE.map(quoted).join(" ")
  } ${line}`;
  const watch = startWatch(cwd, "/dev/null", {
    TERM: "xterm",
    NO_COLOR: "",
    ...env,
  }, ["script", "--quiet", "--command", command]);
  return {
    ...watch,
    /**
     * Waits for the end of a round, and returns its rows. Only a command may be too wide.
     *
     * @param end Matches the round's last lines.
     */
    async output(end = /Short search: .*\r\n/): Promise<string[]> {
      await watch.until(/\[J/); // the code that clears the screen
      const text = await watch.until(end);
      const lines = text.split("\r\n").map((one) =>
        stripVTControlCharacters(one.split("\r").at(-1)!)
      );
      return lines.flatMap((line) => {
        if (line.length <= columns) return [line];
        // Gyre leaves a command whole, so that it can be copied. The terminal wraps it.
        assert(COMMAND.test(line), `too wide: ${line}`);
        return line.match(RegExp(`.{1,${columns}}`, "g"))!;
      });
    },
    async [Symbol.asyncDispose]() {
      await watch.type("\x03").catch(() => {});
      await watch.ended();
    },
  };
}
