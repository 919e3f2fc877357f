/** An idle node replies to its next request, in a real and in a simulated process. */
import { assertEquals } from "@std/assert";
import { TextLineStream } from "@std/streams/text-line-stream";
import { Node } from "../../../lib/core/node/node.ts";
import { pipe } from "../../../lib/core/stdio/pipe.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";

/** Longer than a client waits for a reply, in ms. */
const IDLE_MS = 10_000;

for (
  const [kind, runtime] of [
    ["real", {}],
    ["simulated", {
      isSimulated: true,
    }],
  ] as const
) {
  Deno.test(`a node that was idle for 10 s replies, in a ${kind} process`, async () => {
    const clock = new VirtualClock();
    const node = new Node({ clock, log: () => {} });
    node.on("echo", ({ body }) => body);

    let arrived = Promise.withResolvers<string | null>();
    let written = Promise.withResolvers<string>();
    const input = {
      async read(buffer: Uint8Array) {
        const text = await arrived.promise;
        arrived = Promise.withResolvers();
        return text === null
          ? null
          : new TextEncoder().encodeInto(text, buffer).written;
      },
    };
    const output = {
      write(bytes: Uint8Array) {
        written.resolve(new TextDecoder().decode(bytes));
        return Promise.resolve(bytes.length);
      },
    };
    const soon = (fn: () => void) => void setTimeout(fn, 0);
    const end = pipe(input, new TextLineStream(), node, output, {
      log: () => {},
      runtime: {
        ...runtime,
        stdin: input,
        stdout: output,
        eventLoop: {
          now: () => clock.now(),
          setTimer: (fn, delayMs) => clock.setTimer(fn, delayMs),
          afterMicrotasks: soon,
          onNextTurn: soon,
        },
        onSignals: () => ({ received: new Promise(() => {}), stop: () => {} }),
      },
    });
    async function ask(body: object): Promise<string> {
      written = Promise.withResolvers();
      arrived.resolve(JSON.stringify({ src: "c1", dest: "n1", body }) + "\n");
      return JSON.parse(await written.promise).body.type;
    }

    const init = { type: "init", node_id: "n1", node_ids: ["n1"] };
    assertEquals(await ask({ ...init, msg_id: 1 }), "init_ok");
    for (const msg_id of [2, 3]) {
      clock.advance(IDLE_MS);
      assertEquals(await ask({ type: "echo", msg_id }), "echo_ok");
    }
    assertEquals(node.stats().dropped_replies, 0);
    arrived.resolve(null);
    assertEquals(await end, 0);
    await new Promise<void>(soon); // Deno 2.7 calls a pending timer a leak
  });
}
