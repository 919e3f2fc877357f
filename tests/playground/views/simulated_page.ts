/** The whole page in a simulated DOM, with a worker that really simulates. */
import type { Lesson } from "../../../playground/lessons/lesson.ts";
import type { Session } from "../../../playground/protocol.ts";
import { SimulatedSession } from "../../../playground/worker/session.ts";
import { replaced } from "../../support/replaced.ts";
import { FakeBrowser } from "../state/fake_browser.ts";
import { lessons, model, run } from "../state/fake_page.ts";
import { runScript } from "../worker/samples.ts";
import { App, RenderedPage } from "./rendered_page.ts";

/** The module reads the browser's globals while it loads. */
async function loadButtons() {
  using _browser = new FakeBrowser();
  return await import("../../../playground/views/run_code.ts");
}
const { playCode, testCode } = await loadButtons();

/** Reading the clock takes time, so that the worker plays in slices of some hundred steps. */
const MS_PER_READ = 0.02;

export class SimulatedPage extends RenderedPage {
  readonly #calls = new Set<Promise<unknown>>();
  readonly #clock: Disposable;

  constructor() {
    super();
    const pageNow = performance.now;
    let reads = 0;
    this.#clock = replaced(performance, {
      now: () => pageNow() + ++reads * MS_PER_READ,
    });
    const session = new SimulatedSession(() => {}, runScript);
    for (const name of Object.keys(this.session) as (keyof Session)[]) {
      this.session[name] = (...args: unknown[]) => {
        const call: Promise<unknown> = Reflect.apply(
          session[name],
          session,
          args,
        );
        const forget = () => this.#calls.delete(call);
        this.#calls.add(call);
        call.then(forget, forget);
        // As between threads, only the message of an error arrives.
        return call.catch(({ message }) => Promise.reject({ message }));
      };
    }
  }

  static async inLesson(lesson: Lesson): Promise<SimulatedPage> {
    const page = new SimulatedPage();
    await lessons.beginLesson(lesson);
    await page.render(App);
    await page.rest();
    return page;
  }

  /** Does what a button of the editor does. */
  press(button: "Run" | "Test"): Promise<void> {
    return button === "Run" ? playCode() : testCode();
  }

  /** Waits until the run is paused, and the worker and the page have nothing left to do. */
  async rest(): Promise<void> {
    do {
      await Promise.allSettled(this.#calls);
      await this.update();
      run.tick(100);
      await this.settle(); // lets the worker get the call
    } while (this.#calls.size > 0 || model.playing.value);
  }

  /** Plays on after each stop, until the run has ended. */
  async finish(): Promise<void> {
    while (!model.frame.value!.ended) {
      run.runToEnd();
      await this.rest();
    }
  }

  override [Symbol.asyncDispose](): Promise<void> {
    this.#clock[Symbol.dispose]();
    return super[Symbol.asyncDispose]();
  }
}
