/**
 * Worker threads: the web's where the runtime has them, otherwise those of
 * Node.js.
 */
import { Console } from "node:console";
import process from "node:process";
import { Writable } from "node:stream";
import { parentPort, Worker as NodeWorker } from "node:worker_threads";

/** A worker, as the thread that started it sees it. */
export interface Thread {
  postMessage(message: unknown): void;
  terminate(): unknown;
}

/**
 * A message of a worker in Node.js: either data, or console output to print.
 */
type Posted<T> = { data: T } | { stream: "stdout" | "stderr"; text: string };

const HAS_WEB_WORKERS = "Worker" in globalThis;

/**
 * Starts the module at `url` in a worker. `onError` gets its uncaught errors.
 */
export function startThread<T>(
  url: string,
  onMessage: (message: T) => void,
  onError: (text: string) => void,
): Thread {
  if (!HAS_WEB_WORKERS) {
    return new NodeWorker(new URL(url))
      .on("message", (posted: Posted<T>) => {
        if ("data" in posted) onMessage(posted.data);
        else process[posted.stream].write(posted.text);
      })
      .on("error", (error: Error) => onError(String(error)));
  }
  const worker = new Worker(url, { type: "module" });
  worker.onmessage = ({ data }) => onMessage(data);
  worker.onerror = (event) => {
    event.preventDefault();
    onError(event.message);
  };
  return worker;
}

/**
 * Connects a worker to its parent, and returns the function that sends a
 * message there.
 */
export function joinParent<In, Out>(
  onMessage: (message: In) => void,
): (message: Out) => void {
  if (HAS_WEB_WORKERS) {
    const scope = globalThis as unknown as Worker;
    scope.onmessage = ({ data }) => onMessage(data);
    return (message) => scope.postMessage(message);
  }
  const port = parentPort;
  if (port === null) throw new Error("only a worker can join its parent");
  const post = (posted: Posted<Out>) => port.postMessage(posted);
  // Node.js holds back a busy worker's output, and loses it when the worker
  // ends.
  const printer = (stream: "stdout" | "stderr") =>
    new Writable({
      write(chunk, _, done) {
        post({ stream, text: String(chunk) });
        done();
      },
    });
  Object.assign(console, new Console(printer("stdout"), printer("stderr")));
  port.on("message", onMessage);
  return (data) => post({ data });
}
