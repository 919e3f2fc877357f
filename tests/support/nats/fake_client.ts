/** The part of a NATS server and its client that Gyre uses, in memory. */
import type { NatsConnection } from "@nats-io/transport-node";
import { Connection } from "../../../lib/protocols/nats/connection.ts";
import { Subjects } from "../../../lib/protocols/nats/subjects.ts";
import { nextMacrotask } from "../../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";
import { replaced } from "../replaced.ts";

export const SUBJECTS = new Subjects("gyre");

type Callback = (error: Error | null, message?: object) => void;

/** A client that records what it publishes. The test plays all other participants. */
export class FakeClient {
  readonly info = { max_payload: 1000 };
  readonly printed: string[] = [];
  /** The subjects to which the server refuses subscriptions. */
  readonly forbidden = new Set<string>();
  readonly subscriptions = new Map<string, Callback>();
  readonly connection: Connection;
  readonly #published: { subject: string; text: string; reply?: string }[] = [];
  readonly #closed = Promise.withResolvers<void>();
  #isClosed = false;
  #status = Promise.withResolvers<object>();

  constructor() {
    const client = this as unknown as NatsConnection;
    this.connection = new Connection(client, (text) => this.printed.push(text));
  }

  /** Returns the messages that were published since the last call. */
  take() {
    return this.#published.splice(0);
  }

  deliver(subject: string, text = "", reply = "") {
    const data = new TextEncoder().encode(text);
    for (const [pattern, callback] of this.subscriptions) {
      if (!subject.startsWith(pattern.replace(/[*>]$/, ""))) continue;
      callback(null, { subject, data, reply, string: () => text });
    }
  }

  async report(status: object) {
    this.#status.resolve(status);
    await nextMacrotask();
  }

  // The client's own methods

  subscribe(subject: string, { callback }: { callback: Callback }) {
    if (this.forbidden.has(subject)) {
      nextMacrotask().then(() => callback(new Error("denied")));
    } else this.subscriptions.set(subject, callback);
    return { unsubscribe: () => this.subscriptions.delete(subject) };
  }

  publish(subject: string, text = "", options = {}) {
    this.#published.push({ subject, text, ...options });
  }

  async *status() {
    for (;;) {
      yield await this.#status.promise;
      this.#status = Promise.withResolvers();
    }
  }

  flush() {
    return nextMacrotask();
  }

  close() {
    this.#isClosed = true;
    this.#closed.resolve();
    return this.#closed.promise;
  }

  closed() {
    return this.#closed.promise;
  }

  isClosed() {
    return this.#isClosed;
  }
}

/** Runs the global timers on a virtual clock, until the result is disposed of. */
export function virtualTimers() {
  const clock = new VirtualClock();
  const clear = (cancel: () => void) => cancel();
  const globals = replaced<object>(globalThis, {
    setTimeout: (fn: () => void, ms: number) => clock.setTimer(fn, ms),
    setInterval(fn: () => void, ms: number) {
      let cancel = clock.setTimer(function tick() {
        cancel = clock.setTimer(tick, ms);
        fn();
      }, ms);
      return () => cancel();
    },
    clearTimeout: clear,
    clearInterval: clear,
  });
  /** Waits until a launcher has announced itself, and awaits objections. */
  async function untilWaiting() {
    while (clock.timers === 0) await nextMacrotask();
  }
  return { clock, untilWaiting, ...globals };
}
