/** The first screen of reports, and the pages of `gyre serve`, in a browser. */
import { doesNotMatch, match } from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { once } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only tests with a browser download it
import axe from "npm:axe-core@4.14.2";
import { runsPage } from "../../../../lib/tools/report/pages/runs_page.ts";
import { answer } from "../../../../lib/tools/report/pages/store_server.ts";
import { markFinished } from "../../../../lib/tools/report/store/running.ts";
import { createStore } from "../../../../lib/tools/report/store/store.ts";
import { plainFaults } from "../../../../lib/tools/runner/trace.ts";
import { hasBrowser, isFirefox, launch } from "../../../support/browser.ts";
import { temporaryFolder } from "../../../support/permissions.ts";
import {
  lostValue,
  reportOf,
  SOURCE,
} from "../../../support/report/reports.ts";
import { testOn } from "../../../support/report/test_on.ts";
import { leakReport } from "../../../support/leaks/leak_report.ts";
import { TimedLogs } from "../../../../lib/tools/report/store/timed_logs.ts";
import { createNotes } from "../../../../lib/tools/diagnosis/words/note.ts";

const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 844 };
const SMALL_PHONE = { width: 390, height: 720 };
const COMMANDS = {
  "Repeat this run": "gyre test 3c --bin main.py --seed 1",
  "Look for a short run": "gyre sim 3c --bin main.py",
  "List messages and logs": "gyre show store/broadcast/20260101T000000.000Z",
};
const HOSTILE = `"'></script></style><img src=x onerror=hacked=1><!--`;
const folder = temporaryFolder();

/** Returns the report of a lost value, whose source is gone. */
async function lostValueReport(source: string | undefined): Promise<string> {
  const file = join(folder, "main.py");
  if (source) Deno.writeTextFileSync(file, source);
  const { tested, found } = await lostValue(file);
  const html = await reportOf(tested, { found, commands: COMMANDS });
  if (source) Deno.removeSync(file);
  return html;
}

/** A script that lists the parts of charts that leave their card, have tiny text, or cover a label. */
const CHART_MISFITS =
  `[...document.querySelectorAll(".plot, .hops, .conflict")].flatMap((chart) => {
  const card = chart.closest(".card").getBoundingClientRect();
  const boxOf = (part) => part.getBoundingClientRect();
  const labels = [...chart.querySelectorAll("text")].filter((part) => boxOf(part).width > 0);
  // The box of a text is a few px higher than its letters.
  const covers = (a, b) => a.left < b.right && b.left < a.right && Math.abs(a.top - b.top) < 13;
  return [
    ...[...chart.querySelectorAll("circle, rect, polyline, i, span"), ...labels]
      .filter((part) => boxOf(part).left < card.left || boxOf(part).right > card.right),
    ...labels.filter((label) => boxOf(label).height < 12 ||
      labels.some((other) => other !== label && covers(boxOf(label), boxOf(other)))),
  ].map((part) => part.outerHTML);
})`;

Deno.test({
  name: "reports in a browser",
  ignore: !hasBrowser,
  async fn(t) {
    const browser = await launch();
    await using _ = { [Symbol.asyncDispose]: () => browser.close() };
    const trouble: string[] = [];
    type Options = Parameters<typeof browser.newPage>[0];
    const open = async (html: string, options: Options = {}) => {
      const page = await browser.newPage({ viewport: LAPTOP, ...options });
      page.on("pageerror", (error) => trouble.push(String(error)));
      page.on("request", (request) => {
        const url = request.url();
        if (!/^(blob|data|about):|index\.html$/.test(url)) trouble.push(url);
      });
      Deno.writeTextFileSync(join(folder, "index.html"), html);
      await page.goto(pathToFileURL(join(folder, "index.html")).href);
      return Object.assign(page, {
        marked: (tone = "blamed") =>
          page.locator(`.line.${tone}:visible`).evaluateAll((lines) =>
            lines.map((line) => Number(line.dataset.line))
          ),
        overflow: () =>
          page.evaluate(
            "document.documentElement.scrollWidth - document.documentElement.clientWidth",
          ),
      });
    };
    const report = await lostValueReport(SOURCE);

    await t.step(
      "the first screen needs neither JavaScript nor the source",
      async () => {
        await using page = await open(report, { javaScriptEnabled: false });
        const parts = ["h1", ".note > div", ".remark", ".step", ".command"];
        for (const part of await page.locator(`:is(${parts}):visible`).all()) {
          const { y, height } = (await part.boundingBox())!;
          assert(y + height <= LAPTOP.height, await part.innerText());
        }
        const text = await page.locator(".first").innerText();
        match(
          text,
          /^failed n\d is missing[^]*^Cause[^]*lost in a partition/m,
        );
        match(text, /Sent here The lost "tell"[^]*Never ran lines 10 to 11/);
        match(
          text,
          /^partition: [^]*tell message \d+\s+lost[^]*lacks the value \d/m,
        );
        // Playwright can't turn JavaScript off in Firefox.
        if (!isFirefox) doesNotMatch(text, /Copy/);
        assertEquals(
          [await page.marked(), await page.marked("unused")],
          [[5], [10, 11]],
        );
        doesNotMatch(report, /SECRET/);
        await page.locator(".step", { hasText: "read_ok" }).click();
        assertEquals(await page.locator(".line.blamed:visible").count(), 1);
        match(await page.locator("#code").innerText(), /main\.py:16/);
      },
    );

    await t.step(
      "a click on a message shows the code that sent it",
      async () => {
        await using page = await open(report);
        await page.locator(".step", { hasText: "broadcast_ok" }).click();
        assertEquals(
          [await page.marked(), await page.marked("unused")],
          [[6], []],
        );
        await page.locator(".step", { hasText: "operation" }).first().click();
        assertEquals(await page.marked(), []);
        match(
          await page.locator("#code").innerText(),
          /"type":"broadcast"[^]*is a client/,
        );
        await page.getByText("Back to the failure").click();
        assertEquals(
          [await page.marked(), await page.marked("unused")],
          [[5], [10, 11]],
        );
      },
    );

    await t.step("the keyboard reaches every message", async () => {
      await using page = await open(report);
      for (let i = 0; await page.locator("#failure:focus").count() === 0; i++) {
        assert(i < 5, "Tab doesn't reach the messages");
        await page.keyboard.press("Tab");
      }
      const seen = [];
      for (const _ of await page.getByRole("radio").all()) {
        await page.keyboard.press("ArrowDown");
        seen.push((await page.marked()).join());
      }
      // The clients' requests have no line. The last press returns to the failure.
      assertEquals(seen, ["", "5", "6", "", "16", "5"]);
      assertEquals(await page.marked("unused"), [10, 11]);
    });

    await t.step(
      "each command has a label, and a button that copies it",
      async () => {
        const permissions = ["clipboard-read", "clipboard-write"];
        await using page = await open(report, { permissions });
        for (const [label, command] of Object.entries(COMMANDS)) {
          const button = page.getByRole("button", { name: `Copy: ${label}` });
          await button.click();
          await button.getByText("Copied").waitFor();
          assertEquals(
            await page.evaluate("navigator.clipboard.readText()"),
            command,
          );
        }
      },
    );

    await t.step(
      "a phone shows the code of a tapped message, and the player fits it",
      async () => {
        await using page = await open(report, { viewport: PHONE });
        assertEquals(await page.overflow(), 0);
        await page.locator(".step", { hasText: "read_ok" }).evaluate((step) =>
          step.scrollIntoView()
        );
        await page.locator(".step", { hasText: "read_ok" }).click();
        const { y } =
          (await page.locator(".line.blamed:visible").boundingBox())!;
        assert(y > 0 && y < PHONE.height, `${y} px`);
        const { height } = (await page.locator("#player").boundingBox())!;
        assert(height <= PHONE.height, `${height} px`);
        await page.frameLocator("#player").getByRole("button", { name: "Play" })
          .waitFor();
      },
    );

    await t.step(
      "a phone has the diagram before the code, and a row each for expected and found",
      async () => {
        await using page = await open(report, { viewport: PHONE });
        const parts = [
          page.getByText("Expected", { exact: true }),
          page.getByText("every message must reach").first(),
          page.getByText("Found", { exact: true }),
          page.locator("#messages"),
          page.locator("#code"),
        ];
        let bottom = 0;
        for (const part of parts) {
          const { y, height } = (await part.boundingBox())!;
          assert(y >= bottom - 1, await part.innerText());
          bottom = part === parts[0] ? y : y + height;
        }
      },
    );

    await t.step(
      "the pane scrolls to the mark of a long function",
      async () => {
        const filler = '<div class="line"><code>x</code></div>'.repeat(60);
        const long = report.replace("</figcaption>", `$&${filler}`);
        await using page = await open(long);
        const { y } = (await page.locator(".remark").first().boundingBox())!;
        assert(y > 0 && y < LAPTOP.height, `${y} px`);
      },
    );

    await t.step("it is accessible in both themes", async () => {
      for (const colorScheme of ["light", "dark"] as const) {
        await using page = await open(report, { colorScheme });
        await page.evaluate(axe.source);
        const { violations } = await page.evaluate<axe.AxeResults>(
          `axe.run(".first", { runOnly: ["wcag2a", "wcag2aa"] })`,
        );
        assertEquals(
          violations.flatMap(({ id, nodes }) =>
            nodes.map(({ html }) => `${id}: ${html}`)
          ),
          [],
        );
      }
    });

    await t.step("source, paths, messages and commands stay text", async () => {
      const file = join(folder, `${HOSTILE.replaceAll("/", "")}.py`);
      Deno.writeTextFileSync(file, SOURCE.replace("(peer,", `(${HOSTILE},`));
      const { tested, found } = await lostValue(file, HOSTILE, {
        [HOSTILE]: HOSTILE,
      });
      const crash = { node: "n0", atMs: 0, how: HOSTILE, text: HOSTILE };
      const stack = [
        { file, line: 5, name: HOSTILE },
        { file: HOSTILE, line: 1 },
      ];
      const crashed = {
        ...tested.result,
        outcome: "failed",
        crash: { ...crash, stack },
      } as const;
      for (const result of [tested.result, crashed]) {
        // The faults of a search come from its script.
        const causedFaults = result.causedFaults.map((fault) => (
          { ...fault, scripted: plainFaults([fault])[0]! }
        ));
        const searched = { ...tested, result: { ...result, causedFaults } };
        const html = await reportOf(searched, {
          found,
          search: {
            verdict: HOSTILE,
            title: HOSTILE,
            remarks: createNotes("search", HOSTILE),
          },
          invocation: { gyre: HOSTILE, program: HOSTILE, startedMs: Infinity },
          commands: { [HOSTILE]: HOSTILE },
          logEnds: { n0: HOSTILE },
          logs: new TimedLogs([{ atMs: 1, node: "n0", text: HOSTILE }]),
        });
        await using page = await open(html, { viewport: PHONE });
        await page.frameLocator("#player").getByRole("button", { name: "Play" })
          .waitFor();
        for (const frame of page.frames()) {
          assertEquals(
            await frame.evaluate("[document.images.length, globalThis.hacked]"),
            [0, undefined],
          );
        }
        assertEquals(await page.overflow(), 0);
        assertEquals(
          await page.locator(".command code").textContent(),
          HOSTILE,
        );
        assertStringIncludes(
          await page.locator(".line.blamed").first().innerText(),
          HOSTILE,
        );
        assertStringIncludes(
          await page.locator("figcaption").first().innerText(),
          "<img src=x onerror=hacked=1><!--.py:5",
        );
      }
    });

    await t.step(
      "without source, it names the lines, and says why it shows none",
      async () => {
        await using page = await open(await lostValueReport(undefined));
        match(
          await page.locator("#code").innerText(),
          /main\.py:5[^]*Sent here[^]*didn't find this file[^]*main\.py:10/,
        );
        const { tested } = await lostValue("");
        await using bare = await open(
          await reportOf(tested),
        );
        match(
          await bare.locator("#code").innerText(),
          /has not looked for lines/,
        );
        await bare.locator(".step", { hasText: "lost" }).click();
        match(
          await bare.locator("#code").innerText(),
          /"type":"tell"[^]*doesn't know which line sent/,
        );
      },
    );

    await t.step("the list of gyre serve fits a phone", async () => {
      const { tested: { summary } } = await lostValue("");
      const program = `${HOSTILE}/${"long".repeat(30)}`;
      const results = {
        ...summary,
        kind: "test",
        program,
        text: [HOSTILE],
      } as const;
      const html = runsPage([{
        workload: "broadcast",
        time: "20260101T000000Z",
        results,
      }]);
      await using page = await open(html, { viewport: PHONE });
      for (const cell of await page.locator("td:visible").all()) {
        const { x, width } = (await cell.boundingBox())!;
        assert(x + width <= PHONE.width, await cell.innerText());
      }
      assertStringIncludes(await page.locator("main").innerText(), program);
    });

    await t.step("a phone shows the whole of each chart", async () => {
      const { tested } = await lostValue("");
      const hops = [1, 2].map((i) => (
        { m: i, src: "n10", dest: "n24", keptMs: 1500, travelMs: 1000 }
      ));
      const route = { value: 5, totalMs: 5000, hops };
      const traffic = { types: [{ type: "tell", count: 1 }], slowest: route };
      const summary = { ...tested.summary, traffic: traffic as never };
      const staleRead = testOn(
        ["-w", "lin-kv"],
        [
          { f: "write", key: 0, value: "long ".repeat(9) },
          { f: "write", key: 0, value: 2 },
          { f: "read", key: 0, result: "long ".repeat(9) },
        ],
      );
      const reports = [
        [await reportOf({ ...tested, summary }), 3],
        [await reportOf(staleRead), 1],
        [await leakReport(folder), 1],
      ] as const;
      for (const [html, count] of reports) {
        await using page = await open(html, { viewport: SMALL_PHONE });
        assertEquals(
          await page.locator(".plot, .hops, .conflict").count(),
          count,
        );
        assertEquals(await page.evaluate(CHART_MISFITS), []);
        assertEquals(await page.overflow(), 0);
      }
    });

    await t.step(
      "a leak's lines have the colours of their curves",
      async () => {
        await using page = await open(await leakReport(folder));
        const coloursOf = (selector: string, property: string) =>
          page.evaluate<string[]>(
            `[...document.querySelectorAll("${selector}")].map((part) => getComputedStyle(part).${property}.match(/rgb.*?\\)/)[0])`,
          );
        const curves = await coloursOf("polyline", "stroke");
        assertEquals(new Set(curves).size, 5);
        assertEquals(await coloursOf(".line.plotted", "boxShadow"), curves);
        assertEquals(await coloursOf(".remark b", "color"), curves);
        assertEquals(await coloursOf(".curve", "color"), curves);
      },
    );

    await t.step(
      "the list has whole names and a running test, and only a served report links to it",
      async () => {
        const project = join(folder, "my_project");
        const { tested: { summary } } = await lostValue("");
        const names = ["solutions/", "fault_tolerant_broadcast.py"];
        for (const program of [names.join(""), "."]) {
          const { directory } = createStore("broadcast", project);
          const results = { ...summary, kind: "test", program, text: [] };
          Deno.writeTextFileSync(
            join(directory, "results.json"),
            JSON.stringify(results),
          );
          Deno.writeTextFileSync(join(directory, "index.html"), report);
          markFinished(directory);
        }
        createStore("broadcast", project);
        await using server = createServer((request, response) =>
          answer(join(project, "store"), request, response)
        ).listen(0, "127.0.0.1");
        await once(server, "listening");
        const { port } = server.address() as AddressInfo;
        await using page = await browser.newPage({ viewport: LAPTOP });
        await page.goto(`http://127.0.0.1:${port}/`);
        const column = (n: number) =>
          page.locator(`td:nth-child(${n})`).allTextContents();
        assertEquals(await column(2), ["", "my_project", names.join("")]);
        assertEquals(await column(5), ["running", "failed", "failed"]);
        await page.getByRole("columnheader", { name: "median stable latency" })
          .waitFor();
        for (const viewport of [SMALL_PHONE, LAPTOP]) {
          await page.setViewportSize(viewport);
          const linesOfNames = await page.evaluate(
            `[...document.querySelector("wbr").parentNode.childNodes].filter(({ data }) => data).map((name) => {
              const range = new Range();
              range.selectNodeContents(name);
              return range.getClientRects().length;
            })`,
          );
          assertEquals(linesOfNames, [1, 1]);
        }

        await page.locator("td:first-child a").last().click();
        const link = page.getByRole("link", { name: "All runs" });
        await link.waitFor();
        const savedFromBrowser = await page.content();
        await link.click();
        await page.getByRole("heading", { name: "Stored runs" }).waitFor();
        for (const html of [report, savedFromBrowser]) {
          await using file = await open(html);
          assertEquals(await file.locator("a:visible").count(), 0);
        }
      },
    );
    assertEquals(trouble, []);
  },
});
