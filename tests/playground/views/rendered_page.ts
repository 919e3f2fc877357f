/** The whole page in a simulated DOM, with a worker that makes frames up. */
import "../../support/without_env.ts";
import { Window } from "happy-dom";
import { type ComponentType, h, options, render } from "preact";
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import type { Frame } from "../../../playground/frame.ts";
import type { Panels } from "../../../playground/panels.ts";
import { keepFocus } from "../../../playground/views/focus.ts";
import type { Picture } from "../../../playground/views/paint.ts";
import { replaced } from "../../support/replaced.ts";
import { sampleNodes } from "../sample_frames.ts";
import { FakeBrowser } from "../state/fake_browser.ts";
import { ECHO, FakePage, model, run } from "../state/fake_page.ts";

/** The modules read the browser's globals while they load. */
async function loadViews() {
  using _browser = new FakeBrowser();
  const { loadEditorModule } = await import(
    "../../../playground/page/editor_module.ts"
  );
  return {
    editor: await loadEditorModule(),
    App: (await import("../../../playground/views/app.tsx")).App,
    stage: await import("../../../playground/views/stage.ts"),
    pointed: await import("../../../playground/views/pointed.ts"),
    documentation: await import("../../../playground/page/documentation.ts"),
    themes: await import("../../../playground/page/theme.ts"),
  };
}

export const { editor, App, stage, pointed, documentation, themes } =
  await loadViews();

/** What a page shows at first. */
export interface Start {
  run?: LinkedRun;
  atMs?: number;
  frame?: Partial<Frame>;
  panels?: Partial<Panels>;
  view?: ComponentType;
}

const BLOCKS =
  /^(P|LI|TR|DT|DIV|H\d|LABEL|SUMMARY|LEGEND|CAPTION|FIGCAPTION|PRE|SECTION)$/;

/** Returns what a user reads: a line for each block, [buttons], (disabled buttons) and <values of fields>. */
function read(node: Node): string {
  if (!(node instanceof Element)) return node.textContent ?? "";
  if (node.hasAttribute("hidden")) return "";
  const { tagName, value, disabled, type, checked } = node as HTMLInputElement;
  if (type === "checkbox") return checked ? "<x>" : "< >";
  if (/^(INPUT|SELECT|TEXTAREA)$/.test(tagName)) return `<${value}>`;
  const text = [...node.childNodes].map(read).join("");
  if (tagName === "BUTTON") {
    const name = text || node.getAttribute("aria-label");
    return disabled ? `(${name})` : `[${name}]`;
  }
  if (/^(TD|TH|DD|SMALL)$/.test(tagName)) return ` | ${text}`;
  return BLOCKS.test(tagName) ? `\n${text}` : text;
}

export class RenderedPage extends FakePage {
  /** The picture that the painter got last. */
  readonly picture: Partial<Picture> = {};
  pictureCount = 0;
  /** The elements that were scrolled into view. */
  readonly scrolledTo: Element[] = [];
  readonly #window = new Window();
  readonly #observers = new Map<Element, (entries: object[]) => void>();
  readonly #replacements: Disposable[];

  constructor() {
    super();
    const window = this.#window;
    const { scrolledTo } = this;
    const observers = this.#observers;
    window.document.body.innerHTML =
      '<i id="worker-code"></i><i id="painter-code"></i><div id="app"></div>';
    this.#replacements = [
      // Deno 2.7 gives npm packages real timers even if the global ones are
      // replaced, so Preact's own scheduler would run effects after the test.
      replaced(options, {
        requestAnimationFrame: (runEffects) => void setTimeout(runEffects),
      }),
      replaced<object>(editor, {
        createEditor: () => ({ show() {}, mark() {}, end() {} }),
      }),
      replaced<object>(globalThis, {
        document: window.document,
        Element: window.Element,
        HTMLElement: window.HTMLElement,
        HTMLCanvasElement: window.HTMLCanvasElement,
        MutationObserver: window.MutationObserver,
        Text: window.Text,
        DOMParser: window.DOMParser,
        AbortController: window.AbortController,
        devicePixelRatio: 3,
        ResizeObserver: class {
          constructor(readonly onResize: (entries: object[]) => void) {}
          observe(element: Element) {
            observers.set(element, this.onResize);
          }
          unobserve() {}
          disconnect() {}
        },
      }),
      replaced<object>(window.HTMLCanvasElement.prototype, {
        transferControlToOffscreen: () => ({}),
      }),
      replaced<object>(window.Element.prototype, {
        scrollIntoView(this: Element) {
          scrolledTo.push(this);
        },
      }),
    ];
    keepFocus();
    const callSession = this.onCall;
    this.onCall = (asked, worker) => {
      if ("name" in asked) return callSession(asked, worker);
      Object.assign(this.picture, asked);
      this.pictureCount++;
      worker.onmessage({ data: "painted" });
    };
  }

  /** Opens a page that is paused at 100 ms of a run with three nodes, unless `start` says otherwise. */
  static async open(start: Start = {}): Promise<RenderedPage> {
    const page = new RenderedPage();
    page.media.add("(prefers-reduced-motion: reduce)");
    page.frame = { nodes: sampleNodes({}, {}, {}), ...start.frame };
    page.panels = start.panels ?? {};
    await run.begin(start.run ?? ECHO, { atMs: start.atMs ?? 100 });
    await page.render(start.view ?? App);
    page.takeCalls();
    return page;
  }

  /** Replaces the contents of the page with a view. */
  async render(view: ComponentType): Promise<void> {
    render(h(view, {}), this.find("#app"));
    await this.update();
  }

  /** Waits until the page has rendered, and its effects have run. */
  async update(): Promise<void> {
    for (let round = 0; round < 3; round++) {
      await this.settle(100);
      this.animate();
    }
    await this.settle();
  }

  /** Lets the page work until a condition holds, as for a link, which is compressed in the background. */
  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await this.settle();
    await this.update();
  }

  /** Shows the current moment again, with other fields. */
  async show(
    frame: Partial<Frame>,
    panels: Partial<Panels> = {},
  ): Promise<void> {
    Object.assign(this.frame, frame);
    Object.assign(this.panels, panels);
    await run.seek({ atMs: frame.nowMs ?? model.frame.value!.nowMs });
    await this.update();
    this.takeCalls();
  }

  find<E extends HTMLElement = HTMLInputElement>(selector: string): E {
    const element = document.querySelector<E>(selector);
    if (element === null) throw new Error(`There is no ${selector}`);
    return element;
  }

  /** Returns the lines of all elements that match. */
  lines(selector: string): string[] {
    return [...document.querySelectorAll(selector)]
      .flatMap((element) => read(element).split("\n"))
      .map((line) => line.replace(/\s+/g, " ").replace(/^ ?\| /, "").trim())
      .filter((line) => line !== "");
  }

  text(selector: string): string {
    return this.lines(selector).join(" ");
  }

  /** Returns an attribute of all elements that match, with short numbers. */
  attributes(selector: string, name: string): string[] {
    return [...document.querySelectorAll(selector)].map((element) =>
      (element.getAttribute(name) ?? "").replace(/(\.\d)\d+/g, "$1")
    );
  }

  /** Clicks the first button whose text or label is `name`. */
  async click(name: string, within = "body"): Promise<void> {
    const button = [...this.find(within).querySelectorAll("button")].find((
      button,
    ) =>
      [button.textContent, button.getAttribute("aria-label")].includes(name)
    );
    if (button === undefined) throw new Error(`There is no button "${name}"`);
    button.click();
    await this.update();
  }

  /** Enters a value in the field whose label starts with `name`. */
  async enter(name: string, value: string): Promise<void> {
    const label = [...document.querySelectorAll("label")]
      .find(({ textContent }) => textContent.startsWith(name));
    const field = label?.querySelector("input, select, textarea") ??
      this.find(`[aria-label="${name}"]`);
    (field as HTMLInputElement).value = value;
    await this.fire(field, field.tagName === "SELECT" ? "change" : "input");
  }

  async fire(
    target: string | Element,
    type: string,
    fields: object = {},
  ): Promise<void> {
    const event = new this.#window.Event(type, {
      bubbles: true,
      cancelable: true,
    });
    const element = typeof target === "string" ? this.find(target) : target;
    element.dispatchEvent(Object.assign(event, fields) as unknown as Event);
    await this.update();
  }

  async resize(selector: string, width: number, height: number): Promise<void> {
    this.#observers.get(this.find(selector))!([{
      contentRect: { width, height },
    }]);
    await this.update();
  }

  /** Returns the interventions that the worker was asked to make since the last call. */
  takeActions(): unknown[] {
    return this.takeCalls("intervene").map(([, action]) => action);
  }

  /** Returns the last run that the worker was asked to load. */
  takeLoaded(): LinkedRun {
    return this.takeCalls("load").at(-1)![1] as LinkedRun;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    render(null, this.find("#app"));
    await this.update();
    stage.size.value = { width: 600, height: 460 };
    pointed.pointedAt.value = undefined;
    documentation.explained.value = undefined;
    themes.theme.value = "light";
    for (const replacement of this.#replacements) replacement[Symbol.dispose]();
    await super[Symbol.asyncDispose]();
    // A new window starts real timers, which would outlast a quick test.
    await this.#window.happyDOM.close();
  }
}
