/** Measures frames and jumps in time of the page, in Chromium. */
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only who needs a browser downloads it
import type { Browser, Page } from "npm:playwright-core@1.66.1";
import { encodeLink, type LinkedRun } from "../lib/testing/sim/link.ts";
import { createRun } from "../playground/runs.ts";
import { build } from "../scripts/playground/build.ts";
import {
  openPlayground,
  type Playground,
} from "../tests/playground/playground.ts";
import { hasBrowser, launch } from "../tests/support/browser.ts";
import type { Sample, Suite } from "./harness.ts";

/** Each node sends ten RPCs per second. With a latency of 1 s, 500 messages are in flight. */
const BUSY = `
export function setUp(node) {
  node.on("echo", ({ body }) => ({ echo: body.echo }));
  node.on("hello", () => ({}));
  node.every(1000, () => {
    const at = node.nodeIds.indexOf(node.nodeId);
    for (let i = 1; i <= 10; i++) {
      const other = node.nodeIds[(at + 2 * i) % node.nodeIds.length];
      node.rpc(other, { type: "hello" }, () => {}, { timeoutMs: 5000 });
    }
  });
}
`;
/** The duration of the measurement, in ms. */
const WATCHED_MS = 5000;
const STEPS = 100_000;

const busy: LinkedRun = createRun("echo", {
  nodes: 25,
  meanMs: 1000,
  operations: 100,
  durationMs: 600_000,
  source: BUSY,
});
const long: LinkedRun = createRun("echo", {
  nodes: 5,
  clients: 50,
  meanMs: 20,
  operations: 60_000,
  durationMs: 600_000,
});

const file = new URL("../dist/playground.html", import.meta.url);
let browser: Browser;

/** Opens a run in the page, uses it, and closes the page. */
async function open<T>(
  run: LinkedRun,
  use: (playground: Playground) => Promise<T>,
): Promise<T> {
  const hash = `#${await encodeLink(run)}`;
  const playground = await openPlayground(browser, file, { hash });
  const result = await use(playground);
  await playground.close();
  return result;
}

/** Measures frames while a run plays in real time. */
function playing(): Promise<Sample> {
  return open(busy, async (playground) => {
    const { page } = playground;
    await playground.goTo(6000);
    await page.getByLabel("Speed").selectOption("1");
    await playground.button("Play").click();
    const cdp = await page.context().newCDPSession(page);
    await cdp.send("Performance.enable");
    const cpuMs = async () => {
      const { metrics } = await cdp.send("Performance.getMetrics");
      return metrics.find(({ name }) => name === "ThreadTime")!.value * 1000;
    };
    const painted = await countPainted(page);
    const before = await cpuMs();
    const { frames, longest, tookMs } = await page.evaluate<{
      frames: number;
      longest: number;
      tookMs: number;
    }>(`new Promise((resolve) => {
      let frames = 0;
      let longest = 0;
      new PerformanceObserver((list) => {
        for (const { duration } of list.getEntries()) {
          longest = Math.max(longest, duration);
        }
      }).observe({ type: "longtask" });
      const began = performance.now();
      const next = (now) => {
        frames++;
        const tookMs = performance.now() - began;
        if (tookMs < ${WATCHED_MS}) return requestAnimationFrame(next);
        resolve({ frames, longest, tookMs });
      };
      requestAnimationFrame(next);
    })`);
    const used = await cpuMs() - before;
    const pictures = await painted();
    await playground.pause();
    await playground.tab("Messages").click();
    await page.getByLabel("Filter").fill("on its way");
    const count = page.getByText(/^\d+ of \d+ messages$/);
    return {
      "messages on their way": parseInt(await count.innerText()),
      "pictures a second": pictures / tookMs * 1000,
      "frames a second": frames / tookMs * 1000,
      "CPU of the main thread, ms/frame": used / frames,
      "longest task, ms": longest,
    };
  });
}

/** Counts the pictures that the painter draws from now on. */
async function countPainted(page: Page): Promise<() => Promise<number>> {
  for (const worker of page.workers()) {
    // The worker for user code has no postMessage.
    if (!await worker.evaluate("'postMessage' in self")) continue;
    await worker.evaluate(`{
      const tell = postMessage;
      self.pictures = 0;
      self.postMessage = (told) => {
        self.pictures++;
        tell(told);
      };
    }`);
    return () => worker.evaluate("pictures");
  }
  throw new Error("There is no painter");
}

/** Measures jumps back in time from step 100,000. */
function back(): Promise<Sample> {
  return open(long, async (playground) => {
    const { page } = playground;
    await page.getByLabel("Speed").selectOption("Infinity");
    await playground.button("Play").click();
    while (await playground.event() < STEPS) {
      await page.evaluate("new Promise(requestAnimationFrame)");
    }
    await playground.button("Pause").click();
    /** Clicks a button in the page, and returns the time until another step is shown, in ms. */
    const click = (name: string) =>
      page.evaluate<number>(`new Promise((resolve) => {
        const step = () => document.querySelector(".clock .soft").innerText;
        const [before, began] = [step(), performance.now()];
        document.querySelector('[aria-label="${name}"]').click();
        const look = () =>
          step().replace(" …", "") === before
            ? requestAnimationFrame(look)
            : resolve(performance.now() - began);
        look();
      })`);
    const steps = [];
    for (let i = 0; i < 10; i++) steps.push(await click("One step back"));
    return {
      "one step back, ms": steps[0]!,
      "the slowest of ten steps back, ms": Math.max(...steps),
      "back to the start, ms": await click("To the start"),
    };
  });
}

const variants: Record<string, () => Promise<Sample>> = {
  "25 nodes with 500 messages": playing,
  "100000 steps": back,
};

export default {
  async prepare() {
    if (!hasBrowser) Deno.exit(1);
    Deno.mkdirSync(new URL("./", file), { recursive: true });
    Deno.writeTextFileSync(file, await build());
    browser = await launch();
    return {
      versions: { Chromium: browser.version() },
      end: () => browser.close(),
    };
  },
  benchmarks: {
    playground: {
      title: "Frames while a run plays, and jumps back in time.",
      variants: Object.keys(variants),
      run: (variant) => variants[variant]!(),
    },
  },
} satisfies Suite;
