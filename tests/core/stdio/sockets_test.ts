import { assert, assertEquals, assertRejects } from "@std/assert";
import { EventEmitter } from "node:events";
import { retryUntilReady } from "../../../lib/core/stdio/runtime.ts";
import { socketInput, socketOutput } from "../../../lib/core/stdio/sockets.ts";

function fakeStdin() {
  const socket = Object.assign(new EventEmitter(), {
    isPaused: false,
    resume: () => {},
  });
  socket.resume = () => socket.isPaused = false;
  let arrive = (_bytes: number[]) => {};
  const input = socketInput(({ onread, ...options }) => {
    assertEquals(options, { fd: 0, readable: true, writable: false });
    const buffer = onread!.buffer as Uint8Array;
    arrive = (bytes) => {
      buffer.set(bytes);
      socket.isPaused = onread!.callback(bytes.length, buffer) === false;
    };
    return socket as never;
  });
  async function read() {
    const buffer = new Uint8Array(4);
    const count = await input.read(buffer);
    return count === null ? null : [...buffer.subarray(0, count)];
  }
  return { socket, input, arrive, read };
}

Deno.test("sockets: a socket pauses only while bytes wait for a read", async () => {
  const { socket, input, arrive, read } = fakeStdin();
  assert(input.prompt);
  const first = read();
  arrive([1, 2]);
  assertEquals([await first, socket.isPaused], [[1, 2], false]);
  arrive([3]);
  assertEquals(
    [socket.isPaused, await read(), socket.isPaused],
    [true, [3], false],
  );
  const last = read();
  socket.emit("end");
  assertEquals(await last, null);
});

Deno.test("sockets: the end of the input waits for the next read", async () => {
  const { socket, read } = fakeStdin();
  socket.emit("end");
  assertEquals(await read(), null);
});

Deno.test("sockets: an error fails the waiting read", async () => {
  const { socket, read } = fakeStdin();
  const reading = read();
  socket.emit("error", new Error("reset"));
  await assertRejects(() => reading, Error, "reset");
});

Deno.test("sockets: a write resolves with its length, or fails without ending the process", async () => {
  const errors = [undefined, new Error("closed")];
  const socket = Object.assign(new EventEmitter(), {
    write: (_bytes: unknown, done: (error?: Error) => void) =>
      done(errors.shift()),
  });
  const { write } = socketOutput(socket as never);
  assertEquals(await write(new Uint8Array(3)), 3);
  socket.emit("error", new Error("closed"));
  await assertRejects(() => write(new Uint8Array(3)), Error, "closed");
});

Deno.test("retryUntilReady: it repeats a write only after EAGAIN", async () => {
  const codes = ["EPIPE", "EAGAIN"];
  const write = () => {
    const code = codes.shift();
    return code
      ? Promise.reject(Object.assign(new Error(code), { code }))
      : Promise.resolve(1);
  };
  await assertRejects(() => retryUntilReady(write), Error, "EPIPE");
  assertEquals(await retryUntilReady(write), 1);
});

Deno.test("sockets: an error between two reads fails the read after the last bytes", async () => {
  const { socket, arrive, read } = fakeStdin();
  arrive([1]);
  socket.emit("error", new Error("reset"));
  assertEquals(await read(), [1]);
  await assertRejects(read, Error, "reset");
});
