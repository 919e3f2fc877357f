/**
 * Reads and writes pipes through `node:net`, which needs no background thread.
 */
import type * as Net from "node:net";
import type { Input } from "./inbox.ts";
import { READ_BYTES } from "./input_decoder.ts";
import type { Output } from "./outbox.ts";

/** The options of a socket that wraps an open file descriptor. */
export type SocketOptions = Net.SocketConstructorOpts & { fd: number };

/** A call of `read` that has no result yet. */
interface PendingRead {
  buffer: Uint8Array;
  resolve(byteCount: number | null): void;
  reject(error: Error): void;
}

/**
 * Reads stdin on demand. The socket reads at most one buffer ahead. Calls of `read`
 * must not overlap, and each needs a buffer of at least {@linkcode READ_BYTES}.
 *
 * @param open Opens stdin as a socket, or throws if that is not possible.
 */
export function socketInput(
  open: (options: SocketOptions) => Net.Socket,
): Input {
  const socketBuffer = new Uint8Array(READ_BYTES);
  let pendingRead: PendingRead | undefined;
  /**
   * A result that arrived while no read was pending. Its bytes are still in
   * `socketBuffer`.
   */
  let bufferedResult: { byteCount: number | null } | undefined;
  let failure: Error | undefined;

  /**
   * Completes the pending read and returns true, or buffers the result and
   * returns false if no read is pending. `byteCount` is `null` at the end of the
   * input.
   */
  function deliver(byteCount: number | null): boolean {
    if (pendingRead === undefined) {
      bufferedResult = { byteCount };
      return false;
    }
    if (byteCount !== null) {
      pendingRead.buffer.set(socketBuffer.subarray(0, byteCount));
    }
    pendingRead.resolve(byteCount);
    pendingRead = undefined;
    return true;
  }

  const socket = open({
    fd: 0,
    readable: true,
    writable: false,
    // The socket pauses if the callback returns `false`. That keeps it from
    // overwriting `socketBuffer` until `read` has copied the bytes and resumed it.
    onread: { buffer: socketBuffer, callback: deliver },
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
    const { byteCount } = bufferedResult;
    bufferedResult = undefined;
    if (byteCount !== null) {
      buffer.set(socketBuffer.subarray(0, byteCount));
      socket.resume();
    }
    return Promise.resolve(byteCount);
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
