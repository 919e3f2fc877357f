/** Measures the floor of a command: its nodes, started and fed without Gyre. */
import { TextLineStream } from "@std/streams/text-line-stream";
import { orElse } from "../../lib/util/or_else.ts";
import { withChildrenCpu } from "../cpu.ts";
import { type Feed, isForClient } from "./recorded_run.ts";

/** A program and its arguments. */
export type Command = readonly [string, ...string[]];

/** Nodes may rely on `init` and `topology` being answered before more input comes. */
const SET_UP_LINES = 2;
/** A process that needs longer is probably waiting for a message that its feed lacks. */
const TIMEOUT_MS = 30_000;

const encoder = new TextEncoder();

/** Starts a process, writes its input, and kills it after its last reply to a client. */
async function replay(
  [program, ...args]: Command,
  { lines, replies }: Feed,
): Promise<void> {
  const child = new Deno.Command(program, {
    args,
    stdin: "piped",
    stdout: "piped",
    stderr: "null",
  }).spawn();
  // Killing a process that has ended throws.
  const kill = () => orElse(() => child.kill("SIGKILL"), undefined);
  const timeout = setTimeout(kill, TIMEOUT_MS);
  const input = child.stdin.getWriter();
  const output = child.stdout
    .pipeThrough(new TextDecoderStream())
    .pipeThrough(new TextLineStream());
  // A write fails if the process is killed before it has read everything.
  const write = (batch: string[]) =>
    input.write(encoder.encode(batch.map((line) => `${line}\n`).join("")))
      .catch(() => {});

  let answered = 0;
  write(lines.slice(0, 1));
  if (replies > 0) {
    for await (const line of output.values({ preventCancel: true })) {
      if (!isForClient(line)) continue;
      if (++answered === replies) break;
      if (answered < SET_UP_LINES) write(lines.slice(answered, answered + 1));
      if (answered === SET_UP_LINES) write(lines.slice(answered));
    }
  }

  clearTimeout(timeout);
  kill();
  await child.status;
  await Promise.allSettled([output.cancel(), input.abort()]);
  if (answered < replies) {
    throw new Error(
      `without Gyre, ${program} sent only ${answered} of ${replies} replies`,
    );
  }
}

/**
 * Returns the CPU time of one process of a program for each feed, in ms.
 *
 * @throws A process did not answer as many requests as under Gyre.
 */
export async function measureFloor(
  command: Command,
  feeds: readonly Feed[],
): Promise<number> {
  const { cpuMs } = await withChildrenCpu(async () => {
    for (const feed of feeds) await replay(command, feed);
  });
  return cpuMs;
}
