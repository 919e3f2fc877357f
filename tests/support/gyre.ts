/** Starts Gyre for tests of native programs. With `GYRE_BIN`, that is the binary. */
import { fileURLToPath } from "node:url";
import { outcome } from "./outcome.ts";
import { variable } from "./permissions.ts";
import { root } from "./root.ts";

const binary = variable("GYRE_BIN");
export const GYRE: [string, ...string[]] = binary === undefined
  ? [Deno.execPath(), "run", "-A", fileURLToPath(new URL("main.ts", root))]
  : [binary];
export const TEST: typeof GYRE = [...GYRE, "test"];
export const BIN = ["--virtual-time", "--bin"];

/** Runs `gyre test --virtual-time`, and reads what it has stored. */
export async function run(options: string, [bin, ...args]: readonly string[]) {
  const cwd = Deno.makeTempDirSync();
  try {
    const program = [...BIN, bin!, "--", ...args];
    const ended = await outcome([...TEST, ...options.split(" "), ...program], {
      cwd,
    });
    const read = (name: string) =>
      Deno.readTextFileSync(`${cwd}/store/latest/${name}`);
    return {
      ...ended,
      history: read("history.jsonl"),
      log: read("node-logs/n0.log"),
    };
  } finally {
    Deno.removeSync(cwd, { recursive: true });
  }
}

/** Returns the code of an echo node, with more code before its loop, and before each reply. */
export function echoInPython(before: string, inLoop: string): string {
  return `import json, sys
${before}
for line in sys.stdin:
    message = json.loads(line); body = message["body"]
    ${inLoop}
    body.update(type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)`;
}
