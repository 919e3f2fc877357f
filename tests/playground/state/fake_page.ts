/** The page's state, with a worker that makes frames up instead of simulating. */
import type { Intervention } from "../../../lib/testing/sim/mod.ts";
import type { Failure } from "../../../playground/failure.ts";
import type { Frame } from "../../../playground/frame.ts";
import type { Panels } from "../../../playground/panels.ts";
import type { Point, Session } from "../../../playground/protocol.ts";
import { createRun } from "../../../playground/runs.ts";
import { sampleFrame, sampleMessage, samplePanels } from "../sample_frames.ts";
import { FakeBrowser } from "./fake_browser.ts";

/** The modules read the browser's globals while they load. */
async function loadModules() {
  using _browser = new FakeBrowser();
  return {
    model: await import("../../../playground/page/model.ts"),
    run: await import("../../../playground/page/run.ts"),
    connection: await import("../../../playground/page/run/connection.ts"),
    causes: await import("../../../playground/page/causes.ts"),
    changes: await import("../../../playground/page/intervene.ts"),
    files: await import("../../../playground/page/files.ts"),
    keys: await import("../../../playground/page/keys.ts"),
    lessons: await import("../../../playground/page/lesson.ts"),
    links: await import("../../../playground/page/links.ts"),
    linkView: await import("../../../playground/page/link_view.ts"),
    open: await import("../../../playground/page/open.ts"),
    raftDemo: await import("../../../playground/page/raft_demo.ts"),
    ownSettings: await import("../../../playground/page/own_settings.ts"),
    repetitions: await import("../../../playground/page/repetition.ts"),
    regroup: await import("../../../playground/page/regroup.ts"),
    trouble: await import("../../../playground/page/trouble.ts"),
  };
}

export const {
  model,
  run,
  connection,
  causes,
  changes,
  files,
  keys,
  lessons,
  links,
  linkView,
  open,
  raftDemo,
  ownSettings,
  repetitions,
  regroup,
  trouble,
} = await loadModules();

/** A run in which clients send requests for 20 s. */
export const ECHO = createRun("echo");
/** The same with the user's code. */
export const OWN = createRun("echo", { source: "export function setUp() {}" });

/** The signals that tests may change, and their first values. */
const INITIAL_VALUES = [model, files, lessons, raftDemo, repetitions]
  .flatMap((module) => Object.values(module))
  .filter(isWritableSignal)
  .map((signal) => ({ signal, value: signal.value }));

function isWritableSignal(value: unknown): value is { value: unknown } {
  return value instanceof Object &&
    value.constructor === model.frame.constructor &&
    Object.getPrototypeOf(value) === Object.getPrototypeOf(model.frame);
}

/** Returns a function of the worker that fails. */
export function failWith(failure: Failure): () => Promise<never> {
  return () => Promise.reject(failure);
}

/** A page whose state is reset when it is disposed of. */
export class FakePage extends FakeBrowser {
  /** Added to each frame. */
  frame: Partial<Frame> = {};
  /** Added to the panels. */
  panels: Partial<Panels> = {};
  /** The time at which the worker's search finds a wrong answer. */
  breakMs = 0;
  /** Replace a function to change what the worker does. */
  readonly session: {
    [Name in keyof Session]: (...args: Parameters<Session[Name]>) => unknown;
  } = {
    load: ({ options }, to) => {
      this.#interventions = options.interventions ?? [];
      return this.#goTo(to);
    },
    extended: (run, durationMs) => ({
      ...run,
      options: { ...run.options, durationMs },
    }),
    repeated: ({ run }) => ({
      interventions: run.options.interventions!.map((change) =>
        "message" in change
          ? { ...change, message: change.message + 1 }
          : change
      ),
      leftOut: [],
    }),
    advance: (atMs) => this.#goTo({ atMs: Math.min(atMs, this.#nowMs + 1000) }),
    seek: (to) => this.#goTo(to),
    step: () => this.#goTo({ step: this.#nowMs + 1 }),
    back: () => this.#goTo({ step: this.#nowMs - 1 }),
    intervene: (action) => {
      this.#interventions = [...this.#interventions, {
        ...action,
        atMs: this.#nowMs,
      }];
      const frame = this.#goTo({ atMs: this.#nowMs });
      return { frame, interventions: this.#interventions };
    },
    panels: () => samplePanels(this.panels),
    goToBreak: () => {
      this.panels.breaks = false;
      return this.#goTo({ atMs: this.breakMs });
    },
    survey: () => this.#goTo({ atMs: this.breakMs }),
    message: (m) => sampleMessage(m),
    cause: () => sampleMessage(9),
    hash: () => "abc",
    prepare: () => false,
  };
  #calls: unknown[][] = [];
  #nowMs = 0;
  #interventions: readonly Intervention[] = [];

  constructor() {
    super();
    this.onCall = async ({ id, name, args }, worker) => {
      this.#calls.push([name, ...args]);
      await Promise.resolve(); // a worker never answers at once
      try {
        const result = await Reflect.apply(this.session[name], undefined, args);
        worker.onmessage({ data: { id, result } });
      } catch (error) {
        worker.onmessage({ data: { id, error: error as Failure } });
      }
    };
  }

  /** Opens a page that is paused at a time of a run. */
  static async at(atMs: number, linked = ECHO): Promise<FakePage> {
    const page = new FakePage();
    await run.begin(linked, atMs === 0 ? { step: 0 } : { atMs });
    await page.settle(300);
    page.takeCalls();
    return page;
  }

  /** Returns the calls since the last time: those with a name, or else all that don't concern the panels. */
  takeCalls(wanted?: keyof Session): unknown[][] {
    return this.#calls.splice(0).filter(([name]) =>
      wanted ? name === wanted : name !== "panels" && name !== "prepare"
    );
  }

  /** Lets time pass, and draws one animation frame. */
  async tick(elapsedMs: number): Promise<void> {
    this.skip(elapsedMs);
    run.tick(elapsedMs);
    await this.settle();
  }

  /** Each step takes 1 ms. */
  #goTo(to: Point): Frame {
    this.#nowMs = "atMs" in to ? to.atMs : to.step;
    return sampleFrame({
      nowMs: this.#nowMs,
      step: this.#nowMs,
      ...this.frame,
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.settle(300);
      connection.replaceRun();
      connection.remote.end(new Error("The test has ended"));
      await this.settle();
      this.storeElsewhere("gyre files", {});
      for (const { signal, value } of INITIAL_VALUES) signal.value = value;
    } finally {
      this[Symbol.dispose]();
    }
  }
}
