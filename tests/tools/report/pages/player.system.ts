/** The report's player in a browser. */
import { assert, assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only tests with a browser download it
import type { Frame, Locator, Page } from "npm:playwright-core@1.66.1";
import { readAsset } from "../../../../lib/tools/process/assets.ts";
import type { StoredRecording } from "../../../../playground/replay/recording.ts";
import {
  nodeArguments,
  startGyreTest,
} from "../../../support/runner/program.ts";
import { lostValue, reportOf } from "../../../support/report/reports.ts";
import { hasBrowser, isFirefox, launch } from "../../../support/browser.ts";

/** The frame on a laptop, on one with the browser's bars, and on a phone. */
const SIZES = [
  { width: 1340, height: 744 },
  { width: 1340, height: 620 },
  { width: 366, height: 820 },
];
const FILLS_WINDOW =
  "position: fixed; inset: 0; width: 100vw; height: 100vh; max-width: none; max-height: none; margin: 0; border: 0";

const html = gunzipSync(
  Buffer.from(readAsset("player.txt").toString(), "base64"),
).toString();
const directory = Deno.makeTempDirSync({ prefix: "gyre-player-" });
const host = join(directory, "index.html");
Deno.writeTextFileSync(
  host,
  `<!doctype html><iframe style="${FILLS_WINDOW}"></iframe>`,
);
const browser = hasBrowser ? await launch() : undefined;
Deno.test.afterAll(async () => {
  await browser?.close();
  Deno.removeSync(directory, { recursive: true });
});

/** Runs a test in a new page, which must log nothing and request nothing. */
function inPage(
  name: string,
  use: (page: Page) => Promise<void>,
  isPossible: boolean = true,
): void {
  Deno.test({
    name,
    ignore: browser === undefined || !isPossible,
    sanitizeOps: false,
    sanitizeResources: false,
    fn: async () => {
      const page = await browser!.newPage({ viewport: SIZES[0]! });
      const trouble: string[] = [];
      page.on("console", (message) => trouble.push(message.text()));
      page.on("pageerror", (error) => trouble.push(String(error)));
      page.on("request", (request) => {
        const url = request.url();
        if (!/^(file|blob|data|about):/.test(url)) trouble.push(url);
      });
      await use(page);
      await page.close();
      assertEquals(trouble, []);
    },
  });
}

/** Returns a run in which three clients ask each node, and each node asks the next one and the services. It opens at 50 ms. */
function recordingOf(
  count: number,
  services: readonly string[] = [],
  isPartitioned: boolean = false,
): StoredRecording {
  const nodes = Array.from({ length: count }, (_, i) => `n${i}`);
  const ways = nodes.flatMap((node, i) => [
    ...[1, 2, 3].map((client) => [`c${client * count + i}`, node]),
    ...[...nodes.slice(i + 1, i + 2), ...services].map((dest) => [node, dest]),
  ]);
  const drops = Object.fromEntries(nodes.map((node, i) => [
    node,
    nodes.filter((_, other) => other % 2 !== i % 2),
  ]));
  const messages = ways.map(([src, dest], m) => ({
    ...{ src: src!, dest: dest!, sentUs: 0, arrivedUs: 100_000 },
    line: JSON.stringify({ src, dest, body: { type: "read", msg_id: m } }),
  }));
  const partition = { fromUs: 10_000, untilUs: null, nodes: [], drops };
  const faults = isPartitioned
    ? [{ kind: "partition" as const, ...partition }]
    : [];
  return { nodes, messages, faults, startMs: 50 };
}

/** Opens the player in a frame that fills the window. */
async function open(page: Page, recording: StoredRecording): Promise<Frame> {
  await page.goto(pathToFileURL(host).href);
  const text = html.replace("START-MS", `${recording.startMs}`)
    .replace("RECORDING", () => JSON.stringify(recording));
  await page.evaluate(
    `document.querySelector("iframe").srcdoc = ${JSON.stringify(text)}`,
  );
  await page.frameLocator("iframe").locator(".messages, .failure").waitFor();
  return page.frames()[1]!;
}

/** Returns the names of all controls, apart from the rows of the table. */
function controlsOf(player: Frame): Promise<string[]> {
  return player.evaluate(
    `[...document.querySelectorAll("button:not(td *), a, input, select, summary")]
      .map((one) => (one.ariaLabel ?? one.labels?.[0]?.textContent ?? one.textContent).trim())`,
  );
}

async function legendOf(player: Frame): Promise<string[]> {
  const entries = await player.getByLabel("Legend").locator("li")
    .allTextContents();
  return entries.map((text) => text.trim());
}

/** A script that lists what scrolls, is outside the frame, or covers something else. It first waits for the layout. */
const MISFITS = `(async () => {
  for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
  const all = (selector) => [...document.querySelectorAll(selector)];
  const name = (one) => one.className + " " + one.textContent.slice(0, 12);
  const found = all("html, main, .network .legend")
    .filter((one) => one.scrollHeight > one.clientHeight || one.scrollWidth > one.clientWidth)
    .map((one) => one.localName + " scrolls");
  const parts = all(".thing, .network .legend, .panel, .player .button, .player select, .time-line, .clock");
  parts.forEach((one, i) => {
    const a = one.getBoundingClientRect();
    if (a.left < 0 || a.top < 0 || a.right > innerWidth || a.bottom > innerHeight) {
      found.push(name(one) + " is outside");
    }
    for (const other of parts.slice(i + 1)) {
      const b = other.getBoundingClientRect();
      const x = Math.min(a.right, b.right) - Math.max(a.left, b.left);
      const y = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
      // The corners of a circle's box are empty.
      const allowed = one.matches(".node") && other.matches(".node") ? a.width / 4 : 0;
      if (Math.min(x, y) > allowed) found.push(name(one) + " covers " + name(other));
    }
  });
  return found;
})()`;

inPage(
  "the report's player plays all messages without network requests and errors",
  async (page) => {
    const { child, directory, remove } = startGyreTest([
      ..."-w echo --node-count 2 --rate 20 --time-limit 1".split(" "),
      ...nodeArguments("none"),
    ]);
    try {
      await child.output();
      await page.goto(
        pathToFileURL(join(directory, "store/latest/index.html")).href,
      );
      await page.locator("#player").evaluate(
        (frame, style) => frame.setAttribute("style", style),
        FILLS_WINDOW,
      );
      const player = page.frameLocator("#player");
      const play = player.getByRole("button", { name: "Play" });
      await player.getByLabel("Speed").selectOption("2");
      const before = await play.boundingBox();
      await play.click();
      await player.getByText("This is the end of the recording.").waitFor();
      assertEquals(await play.boundingBox(), before);
      await player.getByRole("button", { name: "echo_ok" }).first().click();
      await player.getByLabel("Message", { exact: true })
        .getByText('"type": "echo_ok"').waitFor();
    } finally {
      remove();
    }
  },
);

inPage(
  "the picture and the controls fit a laptop and a phone",
  async (page) => {
    for (const count of [1, 5, 25]) {
      for (const services of [[], ["lin-kv", "seq-kv"]]) {
        for (const isPartitioned of count > 1 ? [false, true] : [false]) {
          const player = await open(
            page,
            recordingOf(count, services, isPartitioned),
          );
          for (const size of SIZES) {
            await page.setViewportSize(size);
            await player.waitForFunction(
              `innerWidth === ${size.width} && innerHeight === ${size.height}`,
            );
            const what = JSON.stringify({
              count,
              services,
              isPartitioned,
              size,
            });
            assertEquals(await player.evaluate(MISFITS), [], what);
            assertEquals(
              await player.locator(".node, .service").count(),
              count + services.length,
            );
            const hasGroups = (await legendOf(player)).some((text) =>
              text.startsWith("┆")
            );
            assertEquals(hasGroups, isPartitioned, what);
          }
        }
      }
    }
  },
);

const TIME_CONTROLS = [
  "To the start",
  "One step back",
  "Play",
  "One step",
  "Speed",
  "Time in the run",
];

inPage(
  "a single node without a log gets only the controls that apply",
  async (page) => {
    const { nodes, faults, messages: [first] } = recordingOf(1);
    const { arrivedUs: _, ...message } = first!;
    const player = await open(page, {
      nodes,
      messages: [message],
      faults,
      startMs: 0,
    });
    assertEquals(await controlsOf(player), [
      "Messages",
      "Diagram",
      "Filter",
      ...TIME_CONTROLS,
    ]);
    assertEquals(await legendOf(player), ["client ↔ node"]);
    assertEquals(await player.locator(".fill > p").textContent(), "1 message");
    await player.getByRole("tab", { name: "Diagram" }).click();
    await player.locator(".lanes").getByText("c1").waitFor();
    assertEquals(await controlsOf(player), [
      "Messages",
      "Diagram",
      ...TIME_CONTROLS,
    ]);
  },
);

inPage(
  "a cluster gets its log and its faults, but can't be changed",
  async (page) => {
    const logs = [{ atMs: 5, node: "n0", text: "started" }];
    const player = await open(page, {
      ...recordingOf(5, ["lin-kv"], true),
      logs,
      startMs: 5,
    });
    const fault = "Go to partition from 10 ms";
    const controls = [
      "Messages",
      "Diagram",
      "Log",
      "Filter",
      ...TIME_CONTROLS,
      fault,
    ];
    assertEquals(await controlsOf(player), controls);
    assertEquals(await player.locator(".client").allTextContents(), [
      "c15",
      "c16",
      "c17",
      "c18",
      "c19",
    ]);
    // In the playground, a message on its way has a menu.
    await player.locator("td button").first().click();
    await player.getByLabel("Message", { exact: true }).waitFor();
    assertEquals(await controlsOf(player), controls);
    await player.getByLabel(fault).click();
    await player.getByText("clients and lin-kv still reach all nodes")
      .waitFor();
    await player.getByRole("tab", { name: "Diagram" }).click();
    await player.getByLabel("with clients").check();
    await player.locator(".lanes").getByText("c5").waitFor();
    const lanes = await player.locator(".lanes > span").allTextContents();
    assertEquals(lanes.slice(-2), ["n4", "lin-kv"]);
    await player.getByRole("tab", { name: "Log" }).click();
    await player.getByText("started").waitFor();
  },
);

/** Returns the colours of a screenshot as CSS, such as "rgb(0, 0, 0)". */
function coloursIn(page: Page, png: Buffer): Promise<string[]> {
  return page.evaluate(`(async () => {
    const bytes = Uint8Array.fromBase64("${png.toString("base64")}");
    const image = await createImageBitmap(new Blob([bytes]));
    const context = new OffscreenCanvas(image.width, image.height).getContext("2d");
    context.drawImage(image, 0, 0);
    const { data } = context.getImageData(0, 0, image.width, image.height);
    return [...new Set(new Uint32Array(data.buffer))]
      .map((pixel) => "rgb(" + [0, 8, 16].map((shift) => pixel >> shift & 255).join(", ") + ")");
  })()`);
}

/** Waits until the picture has the colour of a symbol in the legend. Another thread paints it. */
async function waitForColour(page: Page, symbol: Locator): Promise<void> {
  const colour: string = await symbol.evaluate((element) =>
    element.ownerDocument.defaultView.getComputedStyle(element).borderTopColor
  );
  const stage = page.frameLocator("iframe").locator(".stage");
  const deadline = performance.now() + 30_000;
  while (!(await coloursIn(page, await stage.screenshot())).includes(colour)) {
    assert(performance.now() < deadline, `the picture lacks ${colour}`);
  }
}

inPage(
  "the dots of a Raft have the colours that the legend gives their types",
  async (page) => {
    const types = ["request_vote", "append_entries"];
    const messages = types.map((type, i) => ({
      ...{ src: "n0", dest: `n${i + 1}`, sentUs: 0, arrivedUs: 100_000 },
      line: JSON.stringify({ body: { type, term: 3 } }),
    }));
    const player = await open(page, { ...recordingOf(3), messages });
    for (const type of types) {
      const entry = player.locator(".legend li", { hasText: type });
      await waitForColour(page, entry.locator(".dot"));
    }
  },
);

inPage(
  "a blamed message has a ring in the picture, and its tab fits a phone",
  async (page) => {
    await page.setViewportSize({ width: 366, height: 696 });
    const recording = recordingOf(3);
    const messages = recording.messages.map((message) =>
      message.src === "n0" ? { ...message, blame: "<b>".repeat(40) } : message
    );
    const player = await open(page, { ...recording, messages });
    await player.locator(".failure").getByText("<b><b>").waitFor();
    await waitForColour(page, player.locator(".legend .ring"));
    assertEquals(await player.evaluate(MISFITS), []);
  },
);

inPage(
  "a report's player leads to each blamed message, and its filter finds any row of the run",
  async (page) => {
    const report = join(directory, "report.html");
    Deno.writeTextFileSync(
      report,
      await reportOf((await lostValue("")).tested),
    );
    await page.goto(pathToFileURL(report).href);
    await page.locator("#player").evaluate(
      (frame, style) => frame.setAttribute("style", style),
      FILLS_WINDOW,
    );
    const player = page.frameLocator("#player");
    const selected = player.getByLabel("Message", { exact: true });
    const jumps = player.locator(".failure li button");
    await jumps.first().waitFor();
    assertEquals(
      await jumps.locator("b").allTextContents(),
      await page.locator(".step.blamed em").allTextContents(),
    );
    await jumps.filter({ hasText: "lacks the value" }).click();
    await selected.getByText('"type": "read_ok"').waitFor();
    await player.getByRole("tab", { name: "Messages" }).click();
    const wrongReply = player.locator("tr.blamed", { hasText: "read_ok" });
    const words = await wrongReply.innerText();

    await player.getByLabel(/^Go to tell .*: lost/).click();
    await selected.getByText("lost (partition)").waitFor();
    await wrongReply.waitFor({ state: "detached" });
    await player.getByLabel("Filter").fill(words.replace(/\s+/g, " "));
    await player.getByText(/^1 of \d+ messages$/).waitFor();
    await player.locator("tr.blamed.ahead button").click();
    await selected.getByText('"type": "read_ok"').waitFor();
    await selected.getByText("Go to that moment").click();
    await player.locator("tr.blamed:not(.ahead)").waitFor();
  },
);

// Playwright can't choose the colours in Firefox.
inPage(
  "the player follows the system's theme, not the playground's",
  async (page) => {
    await page.addInitScript(`localStorage.setItem("gyre theme", '"light"')`);
    const player = await open(page, recordingOf(1));
    for (
      const [colorScheme, ground] of [
        ["dark", "rgb(13, 18, 27)"],
        ["light", "rgb(243, 245, 249)"],
      ] as const
    ) {
      await page.emulateMedia({ colorScheme });
      await player.locator(`:root[data-theme=${colorScheme}]`).waitFor();
      assert(
        await player.evaluate(
          `getComputedStyle(document.body).backgroundColor === "${ground}"`,
        ),
      );
    }
  },
  !isFirefox,
);
