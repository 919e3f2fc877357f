/** Reads and writes pipes as sockets, without another thread, in all runtimes. */
import type * as Net from "node:net";
import { type Deferred, deferred } from "../../util/deferred.ts";
import type { Input } from "./inbox.ts";
import { READ_BYTES } from "./input_decoder.ts";
import type { Output } from "./outbox.ts";

/**
 * Reads stdin on demand. The socket reads at most one buffer ahead.
 *
 * @param open Opens the socket. Throws if stdin can't be one.
 */
export function socketInput(
  open: (options: Net.SocketConstructorOpts & { fd: number }) => Net.Socket,
): Input {
  const room = new Uint8Array(READ_BYTES);
  let buffer: Uint8Array = room;
  let reading: Deferred<number | null> | undefined;
  /** The result of a read that ended before the next call of `read`. */
  let ahead: { count: number | null } | undefined;
  function end(count: number | null): void {
    if (reading === undefined) ahead = { count };
    else reading.resolve(count);
    reading = undefined;
  }
  const socket = open({
    fd: 0,
    readable: true,
    writable: false,
    onread: {
      buffer: room,
      callback(count) {
        const isAwaited = reading !== undefined;
        if (isAwaited) buffer.set(room.subarray(0, count));
        end(count);
        return isAwaited; // `false` pauses the socket
      },
    },
  });
  socket.on("end", () => end(null));
  socket.on("error", (error) => reading?.reject(error));
  return {
    prompt: true,
    read(into) {
      if (ahead !== undefined) {
        const { count } = ahead;
        ahead = undefined;
        if (count !== null) {
          into.set(room.subarray(0, count));
          socket.resume();
        }
        return Promise.resolve(count);
      }
      buffer = into;
      reading = deferred();
      return reading.promise;
    },
  };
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
