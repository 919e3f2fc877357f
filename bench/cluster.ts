/** Measures the latency of a cluster of three processes without network delay. */
import { TextLineStream } from "@std/streams/text-line-stream";

const IDS = ["n0", "n1", "n2"];
/** Requests per second. */
const RATE = 1000;
/** Number of requests that are not measured, while the cluster starts and V8 compiles. */
const WARM_UP = 3 * RATE;
const COUNTED = 5 * RATE;

/**
 * Sends 1,000 requests per second to the nodes in turn, and measures their latency.
 *
 * @param workload The workload's name.
 * @param request Returns the body of a request, without its id.
 * @returns The latencies in ms, by node.
 */
export async function waits(
  workload: string,
  request: (number: number) => object,
): Promise<number[][]> {
  const began: number[] = [];
  const took: number[][] = IDS.map(() => []);
  const { promise: ready, resolve } = Promise.withResolvers<void>();
  const { promise: done, resolve: finish } = Promise.withResolvers<void>();
  let initialized = 0;
  let answered = 0;
  let isOver = false;
  const encoder = new TextEncoder();
  const processes = IDS.map(() =>
    new Deno.Command(Deno.execPath(), {
      args: ["run", "main.ts", workload, "--log-level", "error"],
      stdin: "piped",
      stdout: "piped",
    }).spawn()
  );
  const writers = processes.map(({ stdin }) => stdin.getWriter());
  const write = (node: number, line: string) =>
    writers[node]!.write(encoder.encode(line + "\n"));
  const ask = (node: number, body: object) =>
    write(node, JSON.stringify({ src: "c0", dest: IDS[node], body }));

  const carry = async (node: number) => {
    const lines = processes[node]!.stdout.pipeThrough(new TextDecoderStream())
      .pipeThrough(new TextLineStream());
    for await (const line of lines) {
      const { dest, body } = JSON.parse(line);
      if (isOver) continue; // nodes still talk to each other while they stop
      if (dest !== "c0") write(IDS.indexOf(dest), line);
      else if (body.type === "init_ok") {
        if (++initialized === IDS.length) resolve();
      } else {
        const number = body.in_reply_to - 1;
        const ms = performance.now() - began[number]!;
        if (number >= WARM_UP) took[node]!.push(ms);
        if (++answered === WARM_UP + COUNTED) finish();
      }
    }
  };
  const carried = Promise.all(IDS.map((_, node) => carry(node)));
  IDS.forEach((node_id, node) =>
    ask(node, { type: "init", msg_id: 0, node_id, node_ids: IDS })
  );
  await ready;
  const startedAt = performance.now();
  const timer = setInterval(() => {
    const due = (performance.now() - startedAt) * RATE / 1000;
    while (began.length < Math.min(due, WARM_UP + COUNTED)) {
      const number = began.length;
      began.push(performance.now());
      ask(number % IDS.length, { ...request(number), msg_id: number + 1 });
    }
  }, 1);
  // A node drops overdue replies, so on a busy machine some never come.
  const limit = setTimeout(() => {
    const missing = WARM_UP + COUNTED - answered;
    console.error(
      `bench: ${missing} requests got no reply, so the latencies are too low: measure on an idle machine`,
    );
    finish();
  }, (WARM_UP + COUNTED) / RATE * 1000 + 10_000);
  await done;
  clearTimeout(limit);
  isOver = true;
  clearInterval(timer);
  await Promise.all(writers.map((writer) => writer.close()));
  await carried;
  return took;
}
