/** Reads and writes pipes as sockets, without another thread, in all runtimes. */
import type * as Net from "node:net";
import type { Input } from "./inbox.ts";
import { READ_BYTES } from "./input_decoder.ts";
import type { Output } from "./outbox.ts";

/** A call of `read` that has no result yet. */
interface WaitingRead {
  buffer: Uint8Array;
  resolve(count: number | null): void;
  reject(error: Error): void;
}

/**
 * Reads stdin on demand. The socket reads at most one buffer ahead.
 *
 * @param open Opens the socket. Throws if stdin can't be one.
 */
export function socketInput(
  open: (options: Net.SocketConstructorOpts & { fd: number }) => Net.Socket,
): Input {
  const received = new Uint8Array(READ_BYTES);
  let waiting: WaitingRead | undefined;
  /** A result that arrived while no read was waiting. Its bytes are still in `received`. */
  let ahead: { count: number | null } | undefined;
  let failure: Error | undefined;

  /** Passes on the socket's result, which is `null` at the end. Returns whether a read took it. */
  function deliver(count: number | null): boolean {
    if (waiting === undefined) {
      ahead = { count };
      return false;
    }
    if (count !== null) waiting.buffer.set(received.subarray(0, count));
    waiting.resolve(count);
    waiting = undefined;
    return true;
  }

  const socket = open({
    fd: 0,
    readable: true,
    writable: false,
    // The socket pauses if the callback returns `false`.
    onread: { buffer: received, callback: deliver },
  });
  socket.on("end", () => deliver(null));
  socket.on("error", (error) => {
    failure = error;
    waiting?.reject(error);
  });

  function read(buffer: Uint8Array): Promise<number | null> {
    if (ahead === undefined) {
      if (failure) return Promise.reject(failure);
      return new Promise((resolve, reject) => {
        waiting = { buffer, resolve, reject };
      });
    }
    const { count } = ahead;
    ahead = undefined;
    if (count !== null) {
      buffer.set(received.subarray(0, count));
      socket.resume();
    }
    return Promise.resolve(count);
  }
  return { prompt: true, read };
}

/** Writes to a socket. */
export function socketOutput(socket: Net.Socket): Output {
  socket.on("error", () => {}); // reported by the failed write
  return {
    write: (bytes) =>
      new Promise((resolve, reject) =>
        socket.write(
          bytes,
          (error) => error ? reject(error) : resolve(bytes.length),
        )
      ),
  };
}
