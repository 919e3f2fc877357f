/** The tabs of the panel. */
import { assert, assertEquals } from "@std/assert";
import { encodeLink } from "../../../lib/testing/sim/link.ts";
import { createRun } from "../../../playground/runs.ts";
import { inPage } from "../in_page.ts";

inPage(
  "colours, clients in the diagram, and the link to share",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1500);
    await playground.button("Dark colours").click();
    await page.locator(":root[data-theme=dark]").waitFor();
    await page.reload();
    await page.locator(":root[data-theme=dark]").waitFor(); // it stays
    await playground.goTo(1500);
    await playground.button("Light colours").click();
    await page.locator(":root[data-theme=light]").waitFor();
    await playground.tab("Diagram").click();
    const lane = page.locator(".lanes").getByText("c1", { exact: true });
    await page.locator(".lanes").getByText("n1").waitFor();
    assertEquals(await lane.count(), 0);
    await page.getByLabel("with clients").check();
    await lane.waitFor();
    await playground.button("Share").click();
    // Copied, or shown where that is not allowed.
    const copied = playground.button("Link copied");
    await copied.or(page.getByLabel("Link to this run")).first().waitFor();
  },
);

inPage(
  "the filter contains the latest text, however quickly it was typed",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1500);
    await playground.tab("Messages").click();
    await page.getByText(/^\d+ messages$/).waitFor();
    await page.evaluate(`for (const text of ["read", "read nowhere"]) {
      const field = document.querySelector("[type=search]");
      field.value = text;
      field.dispatchEvent(new Event("input", { bubbles: true }));
    }`);
    await page.getByText("No message contains all of these words.").waitFor();
  },
);

inPage(
  "a message is selected in the table, the diagram and the details",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1500);
    await playground.tab("Messages").click();
    await page.getByLabel("Filter").fill("arrived n1 n0");
    await page.locator("td button").nth(3).click();
    const row = page.locator("tr.selected");
    const name = await row.getByRole("button").getAttribute("aria-label");
    const m = /message (\d+)/.exec(name!)![1];
    await page.getByLabel("Message", { exact: true }).getByText('"type"')
      .waitFor();
    await playground.tab("Diagram").click();
    const arrow = page.locator(".spacetime .selected");
    assertEquals(await arrow.getAttribute("data-m"), m);
    await page.locator(".panel").getByText(/^\w+ n\d → n\d, arrived$/)
      .waitFor();
    await page.locator(".lanes").getByText("n2").click();
    await page.locator(".lanes .selected").getByText("n2").waitFor();
    await playground.tab("Overview").click();
    await page.getByRole("heading", { name: "Node n2" }).waitFor();
  },
);

inPage("moving parts are painted", async (playground) => {
  const { page } = playground;
  await page.addStyleTag({
    content: ".stage > :not(canvas) { visibility: hidden }",
  });
  const picture = async () =>
    (await page.locator("canvas").screenshot()).toString("base64");
  for (const ms of [1000, 1100, 1000]) {
    const before = await picture();
    await playground.goTo(ms);
    let after = before;
    for (let i = 0; i < 100 && after === before; i++) after = await picture();
    assert(after !== before, `at ${ms} ms`);
  }
});

inPage(
  "the logs of Raft show what is committed, and what only the old leader has",
  async (playground) => {
    const { page } = playground;
    await playground.change("n0", "Cut off");
    await playground.showDetails("n0");
    await page.getByLabel(/^Request/).selectOption("write");
    await playground.button("Send").click();
    await playground.done(2);
    await playground.goTo(4000);
    await playground.tab("Raft logs").click();
    const table = page.getByRole("table", {
      name: "The end of each node's log",
    });
    const row = (name: RegExp) => table.getByRole("row", { name });
    await row(/^n0 [\w-]+ term 1 \d+ of \d+ committed/).waitFor();
    await row(/^n\d leader term 2 \d+ of \d+ committed/).waitFor();
    const own = row(/^n0 /).locator(".entry:not(.committed)").last();
    await own.filter({ hasText: /^1/ }).waitFor();
    // Other nodes have no such log.
    await playground.button("New run").click();
    await page.getByLabel("Workload").selectOption("echo");
    await playground.button("Start").click();
    await playground.tab("Raft logs").waitFor({ state: "detached" });
  },
  { hash: `#${await encodeLink(createRun("lin-kv", { meanMs: 30 }))}@1000` },
);
