/** The user's own code: it is never lost, and its errors and output are shown. */
import { assert, assertEquals } from "@std/assert";
import { encodeLink } from "../../../lib/testing/sim/link.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { createRun, RAFT_DEMO } from "../../../playground/runs.ts";
import { browser, file, inPage } from "../in_page.ts";
import { openPlayground, type Playground } from "../playground.ts";

const MINE = `export function setUp(node) {
  // mine
  node.on("echo", ({ body }) => ({ echo: body.echo }));
}`;

inPage(
  "code is never lost: not by a lesson, another run, another tab or a reload",
  async (playground) => {
    const { page } = playground;
    const mine = page.locator(".cm-content").getByText("// mine");
    const running = page.getByTitle("The node that is running");
    await running.getByText("Gyre’s own code").waitFor();
    await playground.openEditor();
    await playground.write(MINE);
    await running.getByText("My echo node").waitFor();

    await playground.tab("Overview").click();
    await playground.tab("Code").click();
    await mine.waitFor();

    // Another run keeps the user's node.
    await playground.button("New run").click();
    await playground.enter("Seed", "5");
    await playground.button("Start").click();
    await running.getByText("My echo node").waitFor();
    await mine.waitFor();

    await playground.openLesson(LESSONS[5]!.title);
    await running.getByText("Lesson 6").waitFor();
    await playground.tab("Code").click();
    await page.locator(".cm-content").getByText("// n0 keeps").waitFor();
    await page.getByLabel("File").selectOption("My echo node");
    await mine.waitFor();

    // Also without a run, right after typing.
    await page.locator(".cm-content").fill(`${MINE}\n// more`);
    await page.getByText("not running").or(page.getByText("changed")).waitFor();
    await page.reload();
    await playground.tab("Code").click();
    await page.getByLabel("File").selectOption("My echo node");
    await page.locator(".cm-content").getByText("// more").waitFor();
  },
);

inPage(
  "nodes that pass on known messages pause the run, with a hint",
  async (playground) => {
    await playground.openEditor("broadcast");
    await playground.write(`export function setUp(node) {
  const seen = new Set();
  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [...seen] }));
  node.on("broadcast", ({ body: { message } }) => {
    seen.add(message);
    for (const id of node.nodeIds) {
      if (id !== node.nodeId) node.send(id, { type: "broadcast", message });
    }
    return {};
  });
}`);
    await playground.page.locator(".story")
      .getByText('The same "broadcast" goes round and round').waitFor();
  },
);

inPage(
  "a finished run is still finished after a reload",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(MINE);
    const finished = page.locator(".story").getByText("Finished: all checks");
    await finished.waitFor();
    await page.locator(".code .state").getByText("finished").waitFor();
    await page.waitForURL(/@32000/); // the time of the end
    await page.reload();
    await finished.waitFor();
    await playground.button("Continue the run").waitFor();
  },
);

inPage(
  "changes to the code of a lesson are a copy, which opening the lesson again doesn't replace",
  async (playground) => {
    const { page } = playground;
    const content = page.locator(".cm-content");
    for (const text of ["// first", "// second"]) {
      await playground.openLesson(LESSONS[5]!.title);
      await playground.tab("Code").click();
      await content.getByText("// n0 keeps").waitFor();
      await content.fill(`${text}\n${MINE}`);
      await page.getByText("changed", { exact: true }).waitFor();
    }
    await page.getByLabel("File").selectOption("My copy of Lesson 6");
    await content.getByText("// first").waitFor();
    await page.getByLabel("File").selectOption("My copy of Lesson 6 (2)");
    await content.getByText("// second").waitFor();
    await page.getByLabel("File").selectOption("Lesson 6");
    await content.getByText("// n0 keeps").waitFor();
  },
);

inPage(
  "a message between nodes that isn't answered or handled is named, with the fix",
  async (playground) => {
    const said = playground.page.locator(".story");
    const tell = (how: string, handler: string) =>
      playground.write(`export function setUp(node) {
  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [] }));
  node.on("broadcast", async () => {
    ${how}("n0", { type: "tell" });
    return {};
  });
  ${handler}
}`);
    await playground.openEditor("broadcast");
    for (const how of ["node.rpc", "await node.rpc"]) {
      await tell(how, 'node.on("tell", () => {});');
      await said.getByText('Line 8: n0 got "tell", but sent no reply')
        .waitFor();
      await playground.tab("Overview").click();
      await playground.page.locator(".result.broken").getByText("n0 got")
        .waitFor();
      await playground.tab("Code").click();
    }
    await tell("node.send", "");
    await said.getByText('Nodes send each other "tell", but have no handler')
      .waitFor();
  },
);

inPage(
  "an error in the code stays on the page if a violation follows in the next frame",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("broadcast");
    await page.getByLabel("Speed").selectOption("2");
    // The order on a slow machine: the panels find the error, while the call that
    // reaches the end of the run is already on its way.
    await page.evaluate(`{
      const post = Worker.prototype.postMessage;
      let hasPlayed = false, held;
      Worker.prototype.postMessage = function (asked, ...rest) {
        hasPlayed ||= asked.name === "advance";
        if (hasPlayed && asked.name === "panels") return void (held = asked);
        const isDue = held && asked.name === "advance" && asked.args[0] > 2000;
        if (!isDue) return post.call(this, asked, ...rest);
        Worker.prototype.postMessage = post;
        this.postMessage(held);
        this.postMessage({ ...asked, name: "seek", args: [{ atMs: 40000 }] });
      };
    }`);
    await playground.write(`export function setUp(node) {
  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [] }));
  node.on("broadcast", () => {
    if (node.now() > 500) node.send("n0", { type: "tell" });
    return {};
  });
}`);
    await page.locator(".clock").getByText(/^3\d\.\d+ s/).waitFor();
    await page.locator(".story").getByText("but have no handler").waitFor();
  },
);

inPage(
  "each file has its own undo history, which other tabs of the panel don't end",
  async (playground) => {
    const { page } = playground;
    const { keyboard } = page;
    const files = page.getByLabel("File");
    const content = page.locator(".cm-content");
    const type = async (text: string) => {
      await content.click();
      await keyboard.press("Control+Home");
      await keyboard.type(text);
    };
    await playground.openEditor("echo");
    const example = await content.innerText();
    await type("// first ");
    await files.selectOption("new unique-ids");
    await content.getByText('"generate"').waitFor();
    const other = await content.innerText();
    await type("// second ");
    await playground.tab("Overview").click();
    await playground.tab("Code").click();

    await files.selectOption("My echo node");
    await content.getByText("// first").waitFor();
    await content.click();
    for (let i = 0; i < 3; i++) await keyboard.press("Control+z");
    assertEquals(await content.innerText(), example);
    await files.selectOption("My unique-ids node");
    await content.getByText("// second").waitFor();
    await content.click();
    for (let i = 0; i < 3; i++) await keyboard.press("Control+z");
    assertEquals(await content.innerText(), other);
    await page.reload();
    await files.selectOption("My echo node");
    await content.getByText('"echo"').waitFor();
  },
);

inPage(
  "after the only file was deleted, the editor shows the example",
  async (playground) => {
    const { page } = playground;
    page.on("dialog", (dialog) => dialog.accept());
    await playground.openEditor();
    await playground.fill(MINE);
    await page.getByText("Rename, save or delete").click();
    await playground.button("Delete").click();
    await page.locator(".cm-content").getByText("Called for each node")
      .waitFor();
  },
);

inPage(
  "changes to the code of a link are a copy, named after its requests",
  async (playground) => {
    const { page } = playground;
    await playground.tab("Code").click();
    await page.locator(".cm-content").fill(MINE);
    await page.getByLabel("File").locator("option:checked")
      .getByText("My copy of echo").waitFor({ state: "attached" });
  },
  {
    hash: `#${await encodeLink({
      ...createRun("echo"),
      source: `// a link\n${MINE}`,
    })}`,
  },
);

inPage(
  "after a reload, the editor shows the file that was edited last, and the others can be chosen",
  async (playground) => {
    const { page } = playground;
    const content = page.locator(".cm-content");
    const files = page.getByLabel("File");
    const chosen = files.locator("option:checked");
    await playground.openLesson(LESSONS[5]!.title);
    await playground.button("Close").click();
    await playground.openEditor();
    const isStored = page.getByText("Rename, save or delete");
    await content.fill(`// an echo\n${MINE}`);
    await isStored.waitFor();
    await files.selectOption("new broadcast");
    await isStored.waitFor({ state: "detached" });
    await content.fill(`// a broadcast\n${MINE}`);
    await isStored.waitFor();
    await chosen.getByText("My broadcast node").waitFor({ state: "attached" });
    const address = page.url();

    await page.reload(); // the run is still that of the lesson
    await content.getByText("// a broadcast").waitFor();
    assertEquals(await chosen.innerText(), "My broadcast node");
    assertEquals(await page.locator(".lesson").count(), 0, "it was closed");
    await files.selectOption("My echo node");
    await content.getByText("// an echo").waitFor();
    await files.selectOption("Lesson 6");
    await content.getByText("// n0 keeps").waitFor();
    await files.selectOption("My broadcast node");
    await content.getByText("// a broadcast").waitFor();

    // Someone else's link opens its own code, and a page without a link the user's.
    for (
      const [url, text] of [
        [address, "// n0 keeps"],
        [address.replace(/#.*/, ""), "// a broadcast"],
      ] as const
    ) {
      const other = await page.context().newPage();
      await other.goto(url);
      await other.getByRole("tab", { name: "Code" }).click();
      await other.locator(".cm-content").getByText(text).waitFor();
      await other.close();
    }
  },
);

inPage(
  "the page names the file that runs, also while another one is in the editor",
  async (playground) => {
    const { page } = playground;
    const running = page.getByTitle("The node that is running");
    const state = page.locator(".code .state");
    await playground.openEditor("broadcast");
    await playground.button("Run").click();
    await state.getByText("running", { exact: true }).waitFor();
    await page.getByLabel("File").selectOption("new g-counter");
    await state.getByText("not running").waitFor();
    await running.getByText("My broadcast node").waitFor();
    await page.getByLabel("File").selectOption("new broadcast");
    await state.getByText("running", { exact: true }).waitFor();
    await page.locator(".cm-content").fill(MINE);
    await state.getByText("changed").waitFor();
    await running.getByText("My broadcast node, before your changes").waitFor();
  },
);

inPage(
  "the first exercise is over when the user's own node runs",
  async (playground) => {
    const { page } = playground;
    await page.getByText("Five nodes elect a leader.").waitFor();
    await playground.openEditor("lin-kv");
    await playground.button("Run").click();
    await page.getByText("Click a node, a line or a message").waitFor();
  },
);

inPage(
  "an example can be opened again after it was changed",
  async (playground) => {
    const { page } = playground;
    const content = page.locator(".cm-content");
    await playground.openEditor("broadcast");
    await content.fill(MINE);
    await page.getByLabel("File").selectOption("new broadcast");
    await content.getByText("// Tells all others at once").waitFor();
    await page.getByLabel("File").selectOption("My broadcast node");
    await content.getByText("// mine").waitFor();
  },
);

inPage(
  "the user's files can be renamed and deleted",
  async (playground) => {
    const { page } = playground;
    const files = page.getByLabel("File");
    const options = files.locator(":scope > option");
    const content = page.locator(".cm-content");
    await playground.openEditor("broadcast");
    assertEquals(await page.getByText("Rename, save or delete").count(), 0);
    await content.fill(MINE);
    await page.getByText("Rename, save or delete").click();
    await playground.enter("Name", "Gossip");
    await page.keyboard.press("Enter");
    await options.filter({ hasText: "Gossip" }).waitFor({ state: "attached" });
    await files.selectOption("new echo");
    await content.fill("// an echo");
    await page.reload();
    await files.selectOption("Gossip");
    await content.getByText("// mine").waitFor();
    await page.getByText("Rename, save or delete").click();
    for (const answer of ["dismiss", "accept"] as const) {
      page.once("dialog", (dialog) => dialog[answer]());
      await playground.button("Delete").click();
      if (answer === "dismiss") await content.getByText("// mine").waitFor();
    }
    await content.getByText("// an echo").waitFor();
    assertEquals(await options.allInnerTexts(), ["My echo node"]);
  },
);

inPage(
  "Help explains show(), and the requests that the open file gets",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("kafka");
    await playground.button("Help").click();
    const help = page.getByLabel("Documentation");
    await help.getByText("show(fn)").waitFor();
    const tables = help.locator("table");
    for (const table of await tables.all()) {
      assert(
        await table.evaluate((one) =>
          one.scrollWidth <= one.parentElement!.clientWidth
        ),
        await table.innerText(),
      );
    }
    await help.getByText('{ type: "poll", offsets: { k: 0 } }').waitFor();
    await page.getByLabel("File").selectOption("new g-set");
    await help.getByText('{ type: "add", element: 7 }').waitFor();
  },
);

inPage(
  "two tabs don't replace each other's code",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await page.locator(".cm-content").fill(`// common\n${MINE}`);
    const other = await page.context().newPage();
    await other.goto(page.url().replace(/#.*/, ""));
    await other.getByRole("tab", { name: "Code" }).click();
    const theirs = other.locator(".cm-content");
    await theirs.getByText("// common").waitFor();
    await theirs.fill(`// of the other tab\n${MINE}`);
    await other.getByLabel("File").selectOption("new broadcast");
    await theirs.fill("// another file");
    await page.getByLabel("File").locator("option", {
      hasText: "My broadcast node",
    }).first().waitFor({ state: "attached" });
    await page.locator(".cm-content").fill(`// of this tab\n${MINE}`);
    await page.reload();
    for (
      const [name, text] of [
        ["My echo node", "// of the other tab"],
        ["My broadcast node", "// another file"],
        ["My copy of My echo node", "// of this tab"],
      ] as const
    ) {
      await page.getByLabel("File").selectOption(name);
      await page.locator(".cm-content").getByText(text).waitFor();
    }
  },
);

inPage(
  "renaming a file keeps what another tab has written into it",
  async (playground) => {
    const { page } = playground;
    const content = page.locator(".cm-content");
    await playground.openEditor();
    await content.fill("// common");
    await page.getByText("Rename, save or delete").click();
    const other = await page.context().newPage();
    await other.goto(page.url().replace(/#.*/, ""));
    await other.getByRole("tab", { name: "Code" }).click();
    const theirs = other.locator(".cm-content");
    await theirs.getByText("// common").waitFor();
    // The other tab stores a new file afterwards, which this one shows once it knows both.
    await theirs.fill("// of the other tab");
    await other.getByLabel("File").selectOption("new broadcast");
    await theirs.fill("// another file");
    await page.getByLabel("File").locator("option", {
      hasText: "My broadcast node",
    }).first().waitFor({ state: "attached" });
    await playground.enter("Name", "Renamed");
    await page.keyboard.press("Enter");
    await content.getByText("// of the other tab").waitFor();
  },
);

inPage(
  "errors are shown at their line, also inside arrow functions",
  async (playground) => {
    const { page } = playground;
    const error = page.locator(".code .error");
    await playground.openEditor();
    for (
      const [code, text] of [
        [
          "export function setUp(node) {\n  node.on('echo', ({ body }) => {\n    const x = ;\n  });\n}",
          /^Line 3: /,
        ],
        [
          "export function setUp(node: Node) {\n  let n: number = 0;\n\n  node.absent();\n}",
          /^Line 4: .*absent is not a function/,
        ],
        ["export function setUp(node) {\n  node.;\n}", /^Line 2: SyntaxError/],
        ["export const nothing = 1;", /must export a function/],
        ["export function setup() {}", /must be called setUp, not setup/],
        [
          "export function setUp(node) {\n  node.on('echo', () => {\n    throw new Error('oh');\n  });\n}",
          /^Line 3: .*oh/,
        ],
        [
          "export function setUp(node) {\n  node.on('echo', ({ body }) => {\n\n    node.rpc(undefined);\n    return { echo: body.echo };\n  });\n}",
          /^Line 4: /,
        ],
        [
          "export function setUp(node) {\n  node.on('echo', async ({ body }) => {\n    await null;\n    [1].map((one) =>\n      one.two.three);\n  });\n}",
          /^Line 5: /,
        ],
      ] as const
    ) {
      await playground.write(code);
      await error.filter({ hasText: text }).waitFor();
      const line = /Line (\d+)/.exec(await error.innerText())?.[1];
      if (line === undefined) continue;
      await page.locator(".cm-lint-marker-error").waitFor();
      await page.locator(".story.bad").getByText(`Line ${line}`).waitFor();
    }
    playground.trouble.length = 0; // Chromium reports unhandled rejections
  },
);

inPage(
  "an error that ends the run stays visible, and the run doesn't pretend to go on",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(`export function setUp(node) {
  node.on("echo", () => ({}));
}`);
    const story = page.locator(".story.bad");
    await story.getByText(/reply to "echo" is malformed/).first().waitFor();
    await playground.button("Play").click();
    await story.getByText(/^This error ends the run\. .*malformed/).waitFor();
    assertEquals(await playground.button("Continue the run").count(), 0);
  },
);

inPage(
  "“Run to the end” shows the result soon, and keeps the chosen speed",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await page.getByLabel("Speed").selectOption("0.1");
    await playground.write(MINE);
    await playground.button("Run to the end").click();
    await page.getByText("Finished: all checks passed.").waitFor();
    assertEquals(await page.getByLabel("Speed").inputValue(), "0.1");
  },
);

inPage(
  "nodes that multiply messages are reported as such",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("broadcast");
    await playground.write(`export function setUp(node) {
  const seen = new Set();
  const tell = (message, hops = 0) => {
    seen.add(message);
    for (const id of node.nodeIds) {
      if (id !== node.nodeId) node.send(id, { type: "tell", message, hops });
    }
  };
  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [...seen] }));
  node.on("broadcast", ({ body }) => (tell(body.message), {}));
  node.on("tell", ({ body }) => tell(body.message, body.hops + 1)); // also if it knows it
}`);
    await page.locator(".story.bad").getByText(/More than \d+ messages are on/)
      .waitFor();
    await playground.button("Play").waitFor();
  },
);

inPage(
  "a run with lost values is not continued as if they were there",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("g-set"); // the example tells nobody
    await playground.button("Run").click();
    const story = page.locator(".story.bad");
    await story.getByText(/^Lost values/).first().waitFor();
    for (let i = 0; i < 2; i++) {
      await playground.button("Play").click();
      await story.getByText(/^Finished. Lost values/).waitFor();
    }
    assertEquals(await playground.button("Continue the run").count(), 0);
  },
);

inPage(
  "Play is not lost while the page looks for the first wrong answer",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("g-set");
    // Playwright's own click would usually come too late.
    await page.evaluate(`new MutationObserver((_, observer) => {
      if (!document.body.innerText.includes("Looking for the first wrong")) return;
      observer.disconnect();
      const button = document.querySelector(".play");
      new MutationObserver(() => button.dataset.played = "")
        .observe(button, { subtree: true, characterData: true });
      button.click();
    }).observe(document.body, { subtree: true, childList: true, characterData: true })`);
    await playground.button("Run").click();
    await page.locator(".play[data-played]").waitFor();
  },
);

inPage(
  "a missing handler is reported at the first request for it",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("kafka");
    await page.getByLabel("Speed").selectOption("1");
    await playground.write(MINE);
    await page.locator(".code .error").getByText(
      /^Clients send "(send|poll)", but the node has no handler/,
    ).waitFor();
    await playground.button("Play").waitFor();
    const time = await page.locator(".clock strong").innerText();
    assert(/^\d+ ms$/.test(time), time); // not only at the end of the run
  },
);

inPage(
  "a handler without a return is reported at its first request, unless it may reply later",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await page.getByLabel("Speed").selectOption("1");
    const error = page.locator(".code .error");
    await playground.write(`export function setUp(node) {
  node.on("echo", ({ body }) => { echo: body.echo });
}`);
    await error.getByText(/^Line 2: The handler of "echo" returned nothing/)
      .getByText(/Add: return { echo: … }$/).waitFor();
    await playground.button("Play").waitFor();
    await page.getByLabel("Speed").selectOption("Infinity");
    await playground.write(`export function setUp(node) {
  node.on("echo", (message) => {
    setTimeout(() => node.reply(message, { echo: message.body.echo }), 10);
  });
}`);
    await page.getByText("Finished: all checks passed.").waitFor();
    assertEquals(await error.count(), 0);
  },
);

inPage(
  "setTimeout and setInterval follow the run's time, also as properties, and clearing them works",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("g-counter");
    // Each node tells the others its own sum.
    await playground.write(`export function setUp(node, { show }) {
  const sums = new Map();
  const counts = { interval: 0, timeout: 0, cleared: 0 };
  const sum = () => [...sums.values()].reduce((a, b) => a + b, 0);
  show(() => JSON.stringify(counts));
  node.on("add", ({ body }) => {
    sums.set(node.nodeId, (sums.get(node.nodeId) ?? 0) + body.delta);
    return {};
  });
  node.on("read", () => ({ value: sum() }));
  node.on("mine", ({ src, body }) => void sums.set(src, body.sum));
  setInterval(() => {
    counts.interval++;
    for (const id of node.nodeIds) {
      const sum = sums.get(node.nodeId) ?? 0;
      if (id !== node.nodeId) node.send(id, { type: "mine", sum });
    }
  }, 200);
  self.setTimeout((by) => counts.timeout += by, 50, 7);
  clearTimeout(setTimeout(() => counts.cleared++, 50));
  const id = globalThis.setInterval(() => {
    if (++counts.cleared === 2) globalThis.self.clearInterval(id);
  });
  self.queueMicrotask(() => counts.year = new self.Date().getFullYear());
}`);
    await page.getByText("Finished: all checks passed.").waitFor();
    await playground.goTo(2100);
    await playground.showDetails("n0");
    await page.locator("dd.mono").getByText(
      '{"interval":10,"timeout":7,"cleared":2,"year":2020}',
    ).waitFor();
  },
);

inPage(
  "code may declare names that the playground replaces",
  async (playground) => {
    await playground.openEditor();
    await playground.write(`const { setTimeout, Date } = globalThis;
var console = { log() {} };
function setInterval() {}
${MINE}`);
    await playground.page.getByText("Finished: all checks passed.").waitFor();
  },
);

inPage(
  "an error in a callback is shown at its line, and the run is still there",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(`export function setUp(node) {
  node.on("echo", ({ body }) => {
    queueMicrotask(() => {
      throw new Error("oh");
    });
    return { echo: body.echo };
  });
}`);
    const error = page.locator(".story.bad").getByText(/^Line 4: .*oh/);
    await error.waitFor();
    await playground.tab("Diagram").click();
    await page.locator(".drawing svg").first().waitFor();
    await error.waitFor();
    await playground.back();
  },
);

inPage(
  "if the code can't start, there are no steps, and the message stays",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(
      `const slow = (n) => n < 2 ? n : slow(n - 1) + slow(n - 2);
slow(70);`,
    );
    const message = page.locator(".story.bad").getByText(
      "The code doesn't end",
    );
    await message.waitFor();
    assert(await playground.button("One step").isDisabled());
    await page.keyboard.press("ArrowRight");
    await playground.goTo(0);
    assertEquals(await message.count(), 1);
    await playground.write(MINE);
    await page.getByText("Finished: all checks passed.").waitFor();
  },
);

inPage(
  "without a run, the last picture fits when the layout changes",
  async (playground) => {
    const other = await openPlayground(browser!, file);
    const wrong = "export const x = ;";
    await other.openEditor();
    await other.button("Help").click();
    await other.write(wrong);
    await playground.openEditor();
    await playground.write(wrong);
    for (const { page } of [other, playground]) {
      await page.locator(".code .error").waitFor();
    }
    await playground.button("Help").click();
    const picture = async ({ page }: Playground) =>
      (await page.locator("canvas").screenshot()).toString("base64");
    let isSame = false;
    for (let i = 0; i < 50 && !isSame; i++) { // it is painted a little later
      isSame = await picture(other) === await picture(playground);
    }
    assert(isSame);
    await other.close();
  },
);

inPage(
  "console.log writes into the page, with node and time, once for each step",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(
      `export function setUp(node) {
  node.on("echo", ({ body }) => {
    console.log("got", { echo: body.echo }, new Set([1]));
    return { echo: body.echo };
  });
}`,
    );
    const lines = page.getByLabel("Output").locator("li");
    await lines.getByText(
      /^[\d.]+ m?s n\d got { echo: "please echo \d+" } Set { 1 }$/,
    )
      .first().waitFor();
    await page.getByText(/^Finished/).waitFor();
    const countAgain = async () => {
      await playground.goTo(0);
      await lines.first().waitFor({ state: "detached" });
      await playground.goTo(3000);
      await lines.first().waitFor();
      return await lines.count();
    };
    const count = await countAgain();
    assert(count > 0);
    assertEquals(await countAgain(), count);
  },
);

inPage(
  "the console names the nodes also if the page is opened after a crash",
  async ({ page }) => {
    const lines = page.getByLabel("Output").locator("li");
    await lines.first().waitFor();
    const texts = await lines.allInnerTexts();
    for (const text of texts) assert(/^[\d.]+ m?s n\d hello$/.test(text), text);
    assert(texts.length > 3, "a node has restarted");
  },
  {
    hash: `#${await encodeLink({
      ...createRun("echo", { faults: ["crash"] }),
      source: MINE.replace("// mine", 'console.log("hello");'),
    })}@30000..0..5`,
  },
);

inPage(
  "the console shows the lines before an error in setUp, once",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(`export function setUp(node) {
  console.log("before the error");
  node.onn("echo", () => {});
}`);
    const lines = page.getByLabel("Output").locator("li");
    await lines.getByText("before the error").waitFor();
    await page.locator(".code .error").getByText(/^Line 3: /).waitFor();
    await playground.goTo(0);
    await lines.first().waitFor({ state: "detached" });
    await playground.button("Play").click();
    await lines.first().waitFor();
    assertEquals(await lines.count(), 1);
  },
);

inPage(
  "completion and help come from the doc comments, and lead to the documentation",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.fill("node");
    await page.keyboard.press("End");
    await page.keyboard.type(".ev");
    await page.locator(".cm-tooltip-autocomplete").getByText("every").first()
      .waitFor();
    const help = page.locator(".api-help");
    await help.getByText("Calls a function at a fixed interval").waitFor();
    for (let i = 0; i < 2; i++) await page.keyboard.press("Backspace");
    await page.keyboard.type("nodeIds");
    await help.locator("code").getByText("init", { exact: true }).waitFor();
    for (let i = 0; i < 7; i++) await page.keyboard.press("Backspace");
    await page.keyboard.type("ev");
    await help.getByText("Documentation").dispatchEvent("click");
    await page.getByLabel("Documentation").locator(".found").getByText("every")
      .waitFor();
  },
);

inPage(
  "Enter adds a line unless the user has chosen a completion",
  async (playground) => {
    const { page } = playground;
    const { keyboard } = page;
    const content = page.locator(".cm-content");
    const list = page.locator(".cm-tooltip-autocomplete");
    const isOpen = list.locator("[aria-selected]").first();
    await playground.openEditor();
    const press = async (key: string) => {
      await keyboard.press(key);
      return (await content.locator(".cm-line").allInnerTexts()).join("\n");
    };
    const type = async (code: string) => {
      await playground.fill("const counted = 1;\n");
      await keyboard.press("Control+End");
      await keyboard.type(code);
      return `const counted = 1;\n${code}`;
    };
    for (const code of ["let a = count", "let a = node", "let a = read"]) {
      const before = await type(code);
      await isOpen.waitFor();
      assertEquals((await press("Enter")).trimEnd(), before);
      await list.waitFor({ state: "detached" });
    }
    // Names of the user's own code come first.
    const before = await type("let a = coun");
    await isOpen.getByText("counted").waitFor();
    assertEquals(await press("Tab"), `${before}ted`);
    for (
      const keys of [["ArrowDown", "ArrowUp"], ["Escape", "Control+Space"]]
    ) {
      await type("let a = coun");
      await isOpen.waitFor();
      for (const key of keys) await keyboard.press(key);
      await isOpen.getByText("counted").waitFor();
      assertEquals(await press("Enter"), `${before}ted`);
    }
  },
);

inPage(
  "there are no completions in comments and strings, and for new names",
  async (playground) => {
    const { page } = playground;
    const list = page.locator(".cm-tooltip-autocomplete");
    await playground.openEditor();
    for (
      const code of [
        "// read",
        "/* node.ev",
        "'read",
        '"node.ev',
        "`read",
        "const read",
      ]
    ) {
      await playground.fill("");
      await page.keyboard.type(code);
      await page.keyboard.press("Control+Space");
      // The editor looks for completions after 100 ms, so this timer fires later.
      await page.evaluate(
        "new Promise((done) => setTimeout(requestAnimationFrame, 150, done))",
      );
      assertEquals(await list.count(), 0, code);
    }
    await playground.fill("");
    await page.keyboard.type("`${node.ev");
    await list.getByText("every").first().waitFor();
  },
);

inPage(
  "endless loops are reported at their line, and the page goes on",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    const error = page.locator(".code .error");
    for (
      const [code, line] of [
        [
          "export function setUp(node) {\n  node.on('echo', () => { for (;;); });\n}",
          2,
        ],
        [
          "export function setUp(node) {\n  node.on('echo', async () => {\n    while (true) await null;\n  });\n}",
          3,
        ],
        ["\n\n\ndo {} while (true);", 4],
        [
          "export function setUp(node) {\n  node.on('echo', async () => {\n    while (true) await node.sleep(0);\n  });\n}",
          3,
        ],
      ] as const
    ) {
      await playground.write(code);
      await error.getByText(new RegExp(`^Line ${line}: .*This loop`))
        .waitFor();
    }
    // Without a loop of its own, the code blocks the worker, which is replaced.
    await playground.write(
      `const slow = (n) => n < 2 ? n : slow(n - 1) + slow(n - 2);
export function setUp(node) {
  let count = 0;
  node.on("echo", ({ body }) => {
    if (++count > 2) slow(70);
    return { echo: body.echo };
  });
}`,
    );
    await error.getByText(/got stuck after/).waitFor();
    await playground.step(); // the run is still there
    await playground.write(MINE);
    await page.getByText("Finished: all checks passed.").waitFor();
  },
);

inPage(
  "random numbers in the user's code are the same in each run",
  async (playground) => {
    const { page } = playground;
    const code =
      "export function setUp(node, { show }) {\n  const dice = Math.random() + ' ' + Date.now();\n  show(() => dice);\n  node.on('echo', ({ body }) => ({ echo: body.echo, dice }));\n}";
    await playground.openEditor();
    await playground.write(code);
    const hash = await playground.hash();
    await page.getByText("The command line doesn’t run code from links.")
      .waitFor();
    await playground.tab("Code").click();
    await playground.write(code);
    assertEquals(await playground.hash(), hash);
  },
);

inPage(
  "quick typing loses no characters while the run plays",
  async (playground) => {
    const { page } = playground;
    const { keyboard } = page;
    await playground.openEditor();
    await playground.button("Play").click();
    await page.locator(".cm-content").click();
    await keyboard.press("Control+a");
    await keyboard.press("Delete");
    const text = "// 0123456789 abcdefghijklmnopqrstuvwxyz ".repeat(3).trim();
    await keyboard.type(text, { delay: 15 });
    const typed = await page.locator(".cm-content").innerText();
    assertEquals(typed.replace(/\s+/g, " ").trim(), text);
  },
);

inPage(
  "the console shows what code has written before it failed to load, and not twice after it was mended",
  async (playground) => {
    const { page } = playground;
    const lines = page.locator(".console li");
    await playground.openEditor();
    await playground.write(`console.log("so far");\nnull.oh;\n${MINE}`);
    await lines.getByText("so far").waitFor();
    await page.locator(".code .error").getByText(/^Line 2: /).waitFor();
    await playground.write(`console.log("so far");\n${MINE}`);
    await lines.filter({ hasText: /n2.*so far/ }).waitFor();
    await playground.pause();
    assertEquals(await lines.getByText("so far").count(), 3, "nodes");
  },
);

inPage(
  "the user's code can get other requests, and keeps them",
  async (playground) => {
    const { page } = playground;
    const running = page.getByTitle("The node that is running");
    const requests = page.getByLabel("Workload");
    const node = page.locator(".setup select").nth(1);
    await playground.openEditor("unique-ids");
    await playground.write(MINE); // it answers "echo"
    await page.locator(".code .error").getByText("choose other requests")
      .waitFor();
    await playground.button("New run").click();
    await requests.selectOption("echo");
    const chosen = node.locator("option:checked");
    assertEquals(await chosen.innerText(), "My unique-ids node");
    await playground.button("Start").click();
    await running.getByText("echo requests").waitFor();
    await running.getByText("My unique-ids node").waitFor();
    await playground.node("n0").waitFor();
    await page.locator(".code .error").waitFor({ state: "detached" });
    await page.locator(".cm-content").getByText("// mine").waitFor();
    await playground.write(`${MINE}// changed`);
    await running.getByText("echo requests").waitFor();
  },
);

inPage(
  "“Run” repeats the user's changes, so that a fix can be tried with the same crash",
  async (playground) => {
    await playground.openEditor();
    await playground.write(MINE);
    await playground.pause();
    await playground.goTo(1000);
    await playground.tab("Overview").click();
    await playground.change("n1", "Crash");
    await playground.tab("Code").click();
    await playground.write(`${MINE}// fixed`);
    await playground.pause();
    await playground.goTo(1500);
    await playground.button(/^n1, down/).waitFor();
    const { options } = await playground.done(1);
    assertEquals(options.interventions!.map(({ kind }) => kind), ["crash"]);
  },
);

inPage(
  "a typing error doesn't lose the user's changes to the run",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(MINE);
    await page.getByText("Finished: all checks passed.").waitFor();
    await playground.goTo(1000);
    await playground.tab("Overview").click();
    await playground.change("n0", "Crash");
    await playground.tab("Code").click();
    await playground.write(MINE.replace("}", ""));
    await page.locator(".code .error").waitFor();
    await playground.write(MINE);
    await page.locator(".code .error").waitFor({ state: "detached" });
    await playground.tab("Overview").click();
    await playground.changes().getByText("crash n0").waitFor();
  },
);

inPage(
  "after a lesson, the user's code runs with its own settings again",
  async (playground) => {
    const { page } = playground;
    const running = page.getByTitle("The node that is running");
    await playground.openEditor("broadcast");
    await playground.button("Run").click();
    await running.getByText("broadcast requests, 3 nodes").waitFor();
    await playground.openLesson("Missed news");
    await running.getByText("Lesson 8").waitFor();
    await page.locator(".lesson").getByRole("button", { name: "Close" })
      .click();
    await playground.openEditor("broadcast");
    await playground.button("Run").click();
    await running.getByText("broadcast requests, 3 nodes").waitFor();
  },
);

inPage(
  "Run doesn't wait for a long run that is still loading",
  async (playground) => {
    const { page } = playground;
    const options = {
      ...RAFT_DEMO.options,
      operations: 20_000,
      durationMs: 600_000,
    };
    const link = await encodeLink({ ...RAFT_DEMO, options });
    await page.evaluate(`location.hash = "${link}@599000"`);
    await page.getByText("Going to 599.00 s…").waitFor();
    await playground.openEditor();
    await playground.write(MINE);
    await page.getByText("Finished: all checks passed.").waitFor();
    await page.getByTitle("The node that is running").getByText("My echo node")
      .waitFor();
  },
);

inPage(
  "after a closed lesson, the user's own node gets the usual requests, not those of the lesson",
  async (playground) => {
    await playground.openLesson("A shared counter");
    await playground.button("Close").click();
    await playground.openEditor("g-counter");
    await playground.write(`export function setUp(node) {
  node.on("add", () => ({}));
  node.on("read", () => ({ value: 0 }));
}`);
    let run = await playground.run();
    while (!run.source?.includes("value: 0")) {
      await playground.page.evaluate("new Promise(requestAnimationFrame)");
      run = await playground.run();
    }
    const { seed, operations } = run.options;
    const usual = createRun("g-counter").options;
    assertEquals([seed, operations], [usual.seed, usual.operations]);
  },
);

inPage(
  "“New run” offers all of the user's nodes, whatever requests they were written for",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await playground.write(MINE);
    await page.getByLabel("File").selectOption("new g-counter");
    await playground.button("New run").click();
    await page.getByLabel("Workload").selectOption("broadcast");
    const nodes = page.locator(".setup select").nth(1).locator("option");
    assertEquals(await nodes.allInnerTexts(), [
      "Gyre’s own code",
      "My broadcast node",
      "My echo node",
    ]);
  },
);

for (
  const [name, handler, said] of [
    [
      "nodes that ask each other in a circle",
      `node.on("broadcast", async ({ body: { message } }) => {
    if (seen.has(message)) return {};
    for (const id of node.nodeIds) {
      if (id !== node.nodeId) await node.rpc(id, { type: "broadcast", message });
    }
    seen.add(message);
    return {};
  });`,
      /The same "broadcast" goes round and round: (n\d) → n\d → \1/,
    ],
    [
      "a bare return",
      `node.on("broadcast", ({ body }) => {
    if (!seen.has(body.message)) return;
    return {};
  });`,
      'Line 6: The handler of "broadcast" returned nothing',
    ],
    [
      "a handler that reads a wrong field",
      `node.on("broadcast", ({ body }) => {
    seen.add(body.value);
    return {};
  });`,
      'Line 6: body.value is undefined: "broadcast" only has body.message',
    ],
  ] as const
) {
  inPage(`the page names the mistake of ${name}`, async (playground) => {
    await playground.openEditor("broadcast");
    await playground.write(`export function setUp(node) {
  const seen = new Set();
  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [...seen] }));
  ${handler}
}`);
    await playground.page.locator(".code .error").getByText(said).waitFor();
  });
}

inPage(
  "a node that passes is offered partitions, and is told if they can't affect it",
  async (playground) => {
    await playground.openEditor();
    await playground.button("Run").click();
    await playground.button("Try it with partitions").click();
    await playground.page.getByText("No message was lost").waitFor();
    assertEquals((await playground.run()).options.faults, ["partition"]);
  },
);

inPage(
  "the time in the cause of a wrong sum is a link, and a reload keeps the tab",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("g-counter");
    await playground.button("Run").click();
    const time = page.locator(".story").getByRole("button", {
      name: /^\d+ ms$/,
    });
    const name = await time.innerText();
    await playground.tab("Diagram").click();
    await playground.button("Share").click();
    await page.waitForURL(/\.\.2\.\.6/); // this tab, at the violation
    await playground.tab("Overview").click();
    await page.reload();
    await time.click();
    await page.locator(".clock strong").getByText(name).waitFor();
    await time.waitFor();
    assertEquals(
      await playground.tab("Overview").getAttribute("aria-selected"),
      "true",
    );
  },
);

inPage(
  "a malformed reply is reported at the line of its handler",
  async (playground) => {
    await playground.openEditor("broadcast");
    await playground.write(`export function setUp(node) {
  for (const type of ["topology", "broadcast"]) node.on(type, () => ({}));
  node.on("read", () => ({ messages: {} }));
}`);
    await playground.page.locator(".code .error").getByText(
      /^Line 3: .*a set printed as one/,
    ).waitFor();
  },
);

inPage(
  "a Set in a reply is reported at the line of its handler",
  async (playground) => {
    await playground.openEditor("broadcast");
    await playground.write(`export function setUp(node) {
  for (const type of ["topology", "broadcast"]) node.on(type, () => ({}));
  node.on("read", () => ({ messages: new Set() }));
}`);
    await playground.page.locator(".code .error").getByText(
      /^Line 3: .*'body.messages' is a Set/,
    ).waitFor();
  },
);

inPage(
  "a lost value leads to the lost message, and its headline to the wrong answer",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("broadcast");
    await playground.button("Run").click();
    await playground.button("Try it with partitions").click();
    const message = page.getByLabel("Message", { exact: true });
    await playground.button("that message was lost").click();
    await message.getByText("lost (partition)").waitFor();
    await playground.button(/^Lost values/).click();
    await message.getByText("read_ok", { exact: true }).waitFor();
  },
);

inPage(
  "“Test” goes to the result, and the help keeps the solutions to itself",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await page.getByLabel("Speed").selectOption("0.01");
    await playground.button("Test").click();
    await page.getByText("Finished: all checks passed.").waitFor();
    await playground.button("Help").click();
    const help = page.getByLabel("Documentation");
    await help.getByText("It never creates a key").waitFor();
    assertEquals(await help.getByText("solves challenge").count(), 0);
  },
);

inPage(
  "a handler that waits for a node out of reach is told so, and its headline shows that time",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor("broadcast");
    await playground.write(`export function setUp(node) {
  const seen = new Set();
  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [...seen] }));
  node.on("tell", ({ body }) => (seen.add(body.message), {}));
  node.on("broadcast", async ({ body: { message } }) => {
    await Promise.all(node.nodeIds.map(async (id) => {
      while (!await node.rpc(id, { type: "tell", message }).catch(() => {}));
    }));
    return {};
  });
}`);
    await playground.button("Try it with partitions").click();
    await page.locator(".story").getByText("retry in the background").waitFor();
    await playground.button(/^n\d doesn’t answer while/).click();
    await page.locator(".clock strong").getByText("24.00 s").waitFor();
  },
);

inPage(
  "a message to an index is explained, also at the end of the run",
  async (playground) => {
    const said = playground.page.locator(".story");
    await playground.openEditor("echo");
    await playground.write(`export function setUp(node) {
  node.on("echo", ({ body }) => {
    for (const id in node.nodeIds) node.send(id, { type: "echo" });
    return { echo: body.echo };
  });
}`);
    await said.getByText(/sent a message to "\d", which doesn’t exist/)
      .waitFor();
    await said.getByText("use “for…of”").waitFor();
    await playground.button("Play").click();
    await said.getByText(/^(This error ends the run|Finished)\./).waitFor();
    await said.getByText("use “for…of”").waitFor();
  },
);

inPage(
  "a syntax error that only the browser finds has its line",
  async (playground) => {
    await playground.openEditor();
    for (
      const [mistake, shown] of [
        ["const count = 2;", /^Line 4: SyntaxError: .*count/],
        ["\n  break;", /^Line 5: SyntaxError: .*break/],
      ] as const
    ) {
      await playground.write(`import type { Node } from "@gyre/node";
export function setUp(node: Node) {
  const count = 1;
  ${mistake}
}`);
      await playground.page.locator(".code").getByText(shown).waitFor();
    }
  },
);

inPage(
  "while the storage is full, a warning offers the unsaved code as a file",
  async (playground) => {
    const { page } = playground;
    await page.evaluate(`
      for (let size = 2 ** 23; size >= 1; size /= 2) {
        try { localStorage.setItem("filler " + size, "x".repeat(size)); } catch {}
      }`);
    await playground.openEditor();
    await playground.fill("// precious");
    const warning = page.getByRole("alert").filter({ hasText: "can’t save" });
    await warning.waitFor();

    // The warning outlasts a visit to another tab, and to another file.
    await playground.tab("Overview").click();
    await playground.openEditor("kafka");
    const link = warning.getByRole("link", { name: /My echo node/ });
    const href = decodeURIComponent((await link.getAttribute("href"))!);
    assertEquals(href.split(",")[1], "// precious");

    await page.evaluate("localStorage.clear()");
    await playground.fill("// another file");
    await warning.waitFor({ state: "detached" });
    const saved = await page.evaluate<string>('localStorage["gyre files"]');
    assert(saved.includes("// precious"), saved);
  },
);
