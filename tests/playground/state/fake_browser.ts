/** Stand-ins for the globals of a browser that the page's state uses. */
import "../../support/without_env.ts";
// happy-dom keeps the timers that it finds while it loads, and needs real ones.
import "happy-dom";
// Unless the pinned Preact is loaded first, the signals get its latest version as a second copy.
import "preact";
import { nextEventLoopTurn } from "../../../lib/testing/unit/macrotask.ts";
import { strip } from "../../../playground/editor/strip.ts";
import type { WorkerCall, WorkerReply } from "../../../playground/protocol.ts";
import { replaced } from "../../support/replaced.ts";

/** Never goes back, because the page's modules keep times from test to test. */
let nowMs = 0;

class FakeStorage {
  readonly items = new Map<string, string>();
  isBlocked = false;

  getItem(key: string) {
    return this.#open().get(key) ?? null;
  }
  setItem(key: string, value: string) {
    this.#open().set(key, value);
  }
  removeItem(key: string) {
    this.#open().delete(key);
  }
  #open() {
    if (this.isBlocked) throw new Error("Access denied");
    return this.items;
  }
}

/** A worker that only records what it gets. */
export class FakeWorker {
  onmessage: (event: { data: WorkerReply | string }) => void = () => {};
  onerror: (event: { message: string; preventDefault(): void }) => void =
    () => {};
  readonly received: WorkerCall[] = [];
  isTerminated = false;

  terminate() {
    this.isTerminated = true;
  }
}

/** An element that matches the selectors which contain its name. */
export class FakeElement {
  constructor(readonly name: string) {}

  matches(selectors: string) {
    return selectors.split(", ").includes(this.name);
  }
}

/** Replaces the globals until it is disposed of. Time only passes in {@linkcode skip}. */
export class FakeBrowser {
  readonly localStorage = new FakeStorage();
  readonly sessionStorage = new FakeStorage();
  readonly workers: FakeWorker[] = [];
  /** The media queries that match. */
  readonly media = new Set<string>();
  /** The listeners of the document, and of media queries. */
  readonly listeners = new Map<string, (event: object) => void>();
  readonly dataset: Record<string, string> = {};
  readonly location = {
    protocol: "file:",
    hash: "",
    reloads: 0,
    get href() {
      return `file:///playground.html${this.hash}`;
    },
    reload() {
      this.reloads++;
    },
  };
  readonly history = {
    state: null as unknown,
    length: 1,
    replacements: 0,
    pushState: () => this.history.length++,
    replaceState: (state: unknown, _title: string, hash?: string) => {
      this.history.state = state;
      this.history.replacements++;
      this.location.hash = hash ?? this.location.hash;
    },
  };
  navigationType = "navigate";
  /** Gets each message to a worker. */
  onCall: (asked: WorkerCall, worker: FakeWorker) => void = () => {};
  readonly #timers = new Map<
    number,
    { atMs: number; everyMs?: number; fn: () => void }
  >();
  #lastTimer = 0;
  readonly #animations: ((now: number) => void)[] = [];
  readonly #replacements: Disposable[];

  constructor() {
    nowMs += 1e6;
    const { workers } = this;
    const onCall = (asked: WorkerCall, worker: FakeWorker) =>
      this.onCall(asked, worker);
    const addEventListener = (type: string, fn: (event: object) => void) =>
      this.listeners.set(type, fn);
    const clearTimer = (id: number) => this.#timers.delete(id);
    this.#replacements = [
      replaced<object>(performance, {
        now: () => nowMs,
        getEntriesByType: () => [{ type: this.navigationType }],
      }),
      replaced<object>(globalThis, {
        location: this.location,
        history: this.history,
        localStorage: this.localStorage,
        sessionStorage: this.sessionStorage,
        matchMedia: (query: string) => ({
          matches: this.media.has(query),
          addEventListener,
        }),
        document: {
          addEventListener,
          documentElement: { dataset: this.dataset },
          getElementById: () => ({ textContent: "" }),
          createElement: () => ({}),
          head: { append: (script: { onload(): void }) => script.onload() },
        },
        gyreEditor: { strip },
        Element: FakeElement,
        Worker: class extends FakeWorker {
          constructor() {
            super();
            workers.push(this);
          }
          postMessage(asked: WorkerCall) {
            this.received.push(asked);
            onCall(asked, this);
          }
        },
        setTimeout: (fn: () => void, ms = 0) =>
          this.#addTimer({ atMs: nowMs + ms, fn }),
        setInterval: (fn: () => void, ms: number) =>
          this.#addTimer({ atMs: nowMs + ms, everyMs: ms, fn }),
        requestAnimationFrame: (fn: (now: number) => void) =>
          this.#animations.push(fn),
        cancelAnimationFrame: () => {},
        clearTimeout: clearTimer,
        clearInterval: clearTimer,
      }),
    ];
  }

  get timerCount(): number {
    return this.#timers.size;
  }

  /** Lets time pass at once, as in a busy page, and then fires each timer that is due. */
  skip(ms: number): void {
    nowMs += ms;
    for (const [id, timer] of [...this.#timers]) {
      if (timer.atMs > nowMs) continue;
      if (timer.everyMs === undefined) this.#timers.delete(id);
      else timer.atMs = nowMs + timer.everyMs;
      timer.fn();
    }
  }

  /** Calls the functions that wait for an animation frame. */
  animate(): void {
    for (const fn of this.#animations.splice(0)) fn(nowMs);
  }

  /** Lets time pass in steps that are short enough for every timer to be on time. */
  wait(ms: number): void {
    for (let passed = 0; passed < ms; passed += 100) this.skip(100);
  }

  /** Lets time pass, and waits until all promises have settled that don't need a timer. */
  async settle(ms = 0): Promise<void> {
    await nextEventLoopTurn();
    this.skip(ms);
    await nextEventLoopTurn();
  }

  /** Stores data as another tab of the browser would. */
  storeElsewhere(key: string, data: unknown): void {
    this.localStorage.setItem(key, JSON.stringify(data));
    dispatchEvent(Object.assign(new Event("storage"), { key }));
  }

  #addTimer(timer: { atMs: number; everyMs?: number; fn: () => void }) {
    this.#timers.set(++this.#lastTimer, timer);
    return this.#lastTimer;
  }

  [Symbol.dispose](): void {
    for (const replacement of this.#replacements) replacement[Symbol.dispose]();
  }
}

let copies = 0;

/** Evaluates a module of `playground/page/` anew, for tests of what it does at the start. */
export function importAgain(file: string) {
  const url = new URL(`../../../playground/page/${file}`, import.meta.url);
  return import(`${url}?copy=${++copies}`);
}
