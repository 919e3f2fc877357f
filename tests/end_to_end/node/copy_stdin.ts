/**
 * Copies stdin to stdout with the streams of Node.js. Then it prints its arguments to
 * stderr, and whether it has read without another thread.
 */
import { args, stderr, stdin, stdout } from "../../../lib/core/stdio/node.ts";

const buffer = new Uint8Array(100);
for (;;) {
  const count = await stdin.read(buffer);
  if (count === null) break;
  await stdout.write(buffer.subarray(0, count));
}
await stderr.write(new TextEncoder().encode(`${args} ${stdin.prompt}`));
Deno.exit(0);
