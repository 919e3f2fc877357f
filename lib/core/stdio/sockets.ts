/**
 * Reads and writes pipes through `node:net`, which needs no background thread.
 */
import type * as Net from "node:net";
import type { Input } from "./inbox.ts";
import { READ_BYTES } from "./input_decoder.ts";
import type { Output } from "./outbox.ts";

/** A call of `read` that has no result yet. */
interface PendingRead {
  buffer: Uint8Array;
  resolve(count: number | null): void;
  reject(error: Error): void;
}

/**
 * Reads stdin on demand. The socket reads at most one buffer ahead.
 *
 * @param open Opens stdin as a socket, or throws if that is not possible.
 */
export function socketInput(
  open: (options: Net.SocketConstructorOpts & { fd: number }) => Net.Socket,
): Input {
  const received = new Uint8Array(READ_BYTES);
  let pendingRead: PendingRead | undefined;
  /**
   * A result that arrived while no read was pending. Its bytes are still in
   * `received`.
   */
  let bufferedResult: { count: number | null } | undefined;
  let failure: Error | undefined;

  /**
   * Completes the pending read and returns true, or buffers the result and
   * returns false if no read is pending. `count` is `null` at the end of the
   * input.
   */
  function deliver(count: number | null): boolean {
    if (pendingRead === undefined) {
      bufferedResult = { count };
      return false;
    }
    if (count !== null) pendingRead.buffer.set(received.subarray(0, count));
    pendingRead.resolve(count);
    pendingRead = undefined;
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
    pendingRead?.reject(error);
  });

  function read(buffer: Uint8Array): Promise<number | null> {
    if (bufferedResult === undefined) {
      if (failure) return Promise.reject(failure);
      return new Promise((resolve, reject) => {
        pendingRead = { buffer, resolve, reject };
      });
    }
    const { count } = bufferedResult;
    bufferedResult = undefined;
    if (count !== null) {
      buffer.set(received.subarray(0, count));
      socket.resume();
    }
    return Promise.resolve(count);
  }
  // `prompt` declares that reads complete on the main thread.
  return { prompt: true, read };
}

/** Writes to a socket. */
export function socketOutput(socket: Net.Socket): Output {
  socket.on("error", () => {}); // the write callback reports the error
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
