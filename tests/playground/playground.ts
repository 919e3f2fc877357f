/** The playground as a person uses it, for tests. */
import { assertEquals } from "@std/assert";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only who needs a browser downloads it
import type { Browser, Locator, Page } from "npm:playwright-core@1.66.1";
import { isFirefox } from "../support/browser.ts";
import { Simulation } from "../../lib/testing/sim/mod.ts";
import {
  decodeLink,
  encodeLink,
  type LinkedRun,
} from "../../lib/testing/sim/link.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import { RAFT_DEMO } from "../../playground/runs.ts";

/** The time limit for anything that a page does. Several pages share the processor. */
export const TIMEOUT_MS = 60_000;

/** A link to the Raft demo's first step. Most tests use that run, because it has all kinds of things. */
const RAFT_DEMO_HASH = `#${await encodeLink(RAFT_DEMO)}@0..0.1..0..0..0`;

/** Options of a new page. */
export interface Look {
  /** The fragment of a link, with the #. By default, the Raft demo opens, paused. */
  hash?: string;
  width?: number;
  height?: number;
  /** The pixels of a screenshot for each pixel of the page. */
  deviceScaleFactor?: number;
  colorScheme?: "light" | "dark";
  /** Most tests start the run themselves. */
  reducedMotion?: "reduce" | "no-preference";
  /** Whether there is a touchscreen. */
  hasTouch?: boolean;
}

/** An open playground. */
export class Playground {
  readonly page: Page;
  /** Requests, errors and warnings. There must be none. */
  readonly trouble: string[] = [];

  constructor(page: Page) {
    this.page = page;
    page.on("console", (message) => {
      const type = message.type();
      if (type === "error" || type === "warning") {
        this.trouble.push(`${type}: ${message.text()}`);
      }
    });
    page.on("pageerror", (error) => {
      const text = String(error);
      // In Firefox, Playwright also reports rejections that the page has handled.
      if (!isFirefox || !text.startsWith("RpcError")) this.trouble.push(text);
    });
    page.on("request", (request) => {
      const url = request.url();
      if (!/^(file|blob|data):/.test(url)) this.trouble.push(`request: ${url}`);
    });
  }

  /** Waits until the run has started and the panel is complete. */
  async ready(): Promise<void> {
    await this.page.locator(".thing").first().waitFor();
    await this.page.locator("[role=tabpanel] > :not(.empty)").first().waitFor();
  }

  button(name: string | RegExp, exact: boolean = true): Locator {
    return this.page.getByRole("button", { name, exact });
  }

  tab(name: string): Locator {
    return this.page.getByRole("tab", { name, exact: true });
  }

  /** Returns the number of steps. */
  async event(): Promise<number> {
    const text = await this.page.locator(".clock .soft").textContent();
    return Number(/step ([\d,]+)/.exec(text!)![1]!.replaceAll(",", ""));
  }

  /** Does something, and waits until the number of steps has changed. */
  async afterwards(act: () => Promise<void>): Promise<void> {
    const events = this.page.locator(".clock .soft");
    const before = (await events.textContent())!.replace(" …", "").trim();
    await act();
    await events.filter({ hasNotText: new RegExp(`^${before}( …)?$`) })
      .waitFor({ state: "attached" });
  }

  step(): Promise<void> {
    return this.afterwards(() => this.button("One step").click());
  }

  back(): Promise<void> {
    return this.afterwards(() => this.button("One step back").click());
  }

  /** Plays at a speed until something is on the page, and pauses. */
  async playUntil(seen: Locator, speed: string = "Infinity"): Promise<void> {
    await this.page.getByLabel("Speed").selectOption(speed);
    // The text above the network may offer the same.
    await this.button("Play").last().click();
    await seen.waitFor();
    await this.pause();
  }

  /** Pauses if the run plays. It may stop by itself at any moment. */
  async pause(): Promise<void> {
    await this.button("Pause").evaluateAll((buttons) => {
      for (const button of buttons) {
        (button as unknown as { click(): void }).click();
      }
    });
  }

  /** Goes to a time, in ms. */
  async goTo(ms: number): Promise<void> {
    const timeLine = this.page.getByLabel("Time in the run");
    await timeLine.and(this.page.locator(":enabled")).evaluate((input, ms) => {
      const range = input as unknown as {
        value: string;
        dispatchEvent(event: Event): void;
      };
      range.value = String(Math.sqrt(ms));
      range.dispatchEvent(new Event("input", { bubbles: true }));
    }, ms);
    const text = ms < 10_000 ? `${ms} ms` : `${(ms / 1000).toFixed(2)} s`;
    await timeLine.and(this.page.locator(`[aria-valuetext="${text}"]`))
      .waitFor();
  }

  /** The node's button in the network. */
  node(id: string): Locator {
    return this.button(new RegExp(`^${id}, `));
  }

  /** Chooses an entry of a node's menu, and waits for the change. */
  async change(id: string, name: string): Promise<void> {
    const count = await this.changes().count();
    await this.node(id).click();
    const menu = this.page.getByRole("dialog", { name: `Change ${id}` });
    await menu.getByRole("button", { name, exact: true }).click();
    await this.changes().nth(count).waitFor({ state: "attached" });
  }

  /** Shows a node's details. */
  async showDetails(id: string): Promise<void> {
    await this.tab("Overview").click();
    const heading = this.page.getByRole("heading", { name: `Node ${id}` });
    if (await heading.isVisible()) return;
    await this.button(`Details of ${id}`).click();
    await heading.waitFor();
  }

  /** Types a text into a field, instead of the old one. */
  async enter(label: string, value: string): Promise<void> {
    await this.page.getByLabel(label, { exact: true }).click();
    await this.page.keyboard.press("ControlOrMeta+a");
    await this.page.keyboard.type(value);
  }

  /** Opens a lesson. */
  async openLesson(title: string): Promise<void> {
    await this.button("Lessons").click();
    await this.page.locator(".lessons").getByText(title).click();
    await this.page.getByRole("heading", { name: title }).waitFor();
  }

  /** Opens the editor with a new node for some requests. */
  async openEditor(workload: string = "echo"): Promise<void> {
    await this.tab("Code").click();
    await this.page.locator(".cm-content").waitFor();
    await this.page.getByLabel("File").selectOption(`new ${workload}`);
    await this.page.getByLabel("Speed").selectOption("Infinity");
  }

  /** Puts code into the editor, instead of the old one. */
  async fill(code: string): Promise<void> {
    const { page } = this;
    const editor = page.locator(".cm-content");
    if (page.context().browser()?.browserType().name() !== "firefox") {
      return await editor.fill(code);
    }
    // Playwright's `fill` adds lines in Firefox.
    const text = JSON.stringify(code);
    await page.evaluate(`navigator.clipboard.writeText(${text})`);
    await editor.click();
    await page.keyboard.press("Control+a");
    await page.keyboard.press("Control+v");
  }

  /** Puts code into the editor, and runs it. */
  async write(code: string): Promise<void> {
    await this.fill(code);
    await this.page.keyboard.press("ControlOrMeta+Enter");
  }

  /** The list of the user's changes. */
  changes(): Locator {
    return this.page.getByRole("list", { name: "Changes" }).locator("li");
  }

  /** Returns the run in the page's address. */
  async run(): Promise<LinkedRun> {
    return await decodeLink(this.page.url());
  }

  /** Waits until the address contains a number of changes. */
  async done(count: number): Promise<LinkedRun> {
    let run = await this.run();
    while ((run.options.interventions?.length ?? 0) !== count) {
      await this.page.evaluate("new Promise(requestAnimationFrame)");
      run = await this.run();
    }
    return run;
  }

  /** Returns the hash of the whole run, as the page shows it. */
  async hash(): Promise<string> {
    await this.tab("Overview").click();
    for (const checks of await this.page.locator(".result details").all()) {
      await checks.evaluate((element) => element.setAttribute("open", ""));
    }
    await this.button("Trace hash").click();
    const hash = this.page.getByTestId("hash");
    await hash.filter({ hasText: /^[0-9a-f]{16}$/ }).waitFor();
    return await hash.innerText();
  }

  /** Returns the text of the page, without the time line. */
  async state(): Promise<string> {
    const texts = [];
    for (const part of [".clock", ".stage", ".nodes"]) {
      texts.push(await this.page.locator(part).innerText());
    }
    return texts.join("\n");
  }

  /** Describes the page, for the message of a failed test. */
  async description(): Promise<string> {
    const { page, trouble } = this;
    try {
      const seen = await page.evaluate(`JSON.stringify([
        history.state, Object.keys(localStorage), document.body.innerText
      ])`) as string;
      return `Trouble: ${JSON.stringify(trouble)}. Page: ${
        seen.slice(0, 3000)
      }`;
    } catch (error) {
      return `Trouble: ${JSON.stringify(trouble)}. The page is gone: ${error}`;
    }
  }

  /** Closes the page. Nothing may have gone wrong. */
  async close(): Promise<void> {
    await this.page.context().close();
    assertEquals(this.trouble, []);
  }
}

/** Opens the playground's file. */
export async function openPlayground(
  browser: Browser,
  file: URL,
  { hash = RAFT_DEMO_HASH, width = 1280, height = 800, ...look }: Look = {},
): Promise<Playground> {
  const context = await browser.newContext({
    viewport: { width, height },
    reducedMotion: "reduce",
    ...look,
  });
  context.setDefaultTimeout(TIMEOUT_MS);
  const playground = new Playground(await context.newPage());
  await playground.page.goto(file.href + hash);
  await playground.ready();
  return playground;
}

/** Asserts that the page and the command line compute the same hash for a run. */
export async function assertSameHash(
  playground: Playground,
  run: LinkedRun,
): Promise<void> {
  const [shown, { hash }] = await Promise.all([
    playground.hash(),
    new Simulation(toSimulationOptions(run)).run(),
  ]);
  assertEquals(shown, hash, run.workload);
}
