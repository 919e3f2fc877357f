/** The page's sides of its two workers. */
import { assertEquals, assertRejects } from "@std/assert";
import { Painter } from "../../../playground/page/painter.ts";
import {
  Remote,
  SessionError,
  StartTimeoutError,
  StuckError,
} from "../../../playground/page/remote.ts";
import { replaced } from "../../support/replaced.ts";
import { FakeBrowser } from "./fake_browser.ts";

const ALIVE = { data: { alive: true } } as const;

Deno.test("remote: each call gets the result or the error with its id, and then no timer is left", async () => {
  using browser = new FakeBrowser();
  const remote = new Remote("");
  const first = remote.call("message", 7);
  const second = remote.call("hash");
  const worker = browser.workers[0]!;
  assertEquals(worker.received, [
    { id: 0, name: "message", args: [7] },
    { id: 1, name: "hash", args: [] },
  ]);
  worker.onmessage({ data: { id: 1, result: "abc" } });
  assertEquals([await second, browser.timerCount], ["abc", 1]);
  worker.onmessage({ data: { id: 0, error: { message: "No" } } });
  await assertRejects(() => first, SessionError, "No");
  assertEquals(browser.timerCount, 0);
});

Deno.test("remote: a worker may be silent for 20 s at its start, and later for 5 s", async () => {
  using browser = new FakeBrowser();
  const remote = new Remote("");
  for (const limitMs of [5000, 20_000]) {
    const call = remote.call("hash");
    const worker = browser.workers.at(-1)!;
    if (limitMs === 5000) {
      browser.wait(4000);
      worker.onmessage(ALIVE);
    }
    browser.wait(limitMs - 100);
    assertEquals(worker.isTerminated, false);
    browser.wait(100);
    assertEquals(
      [worker.isTerminated, browser.timerCount, remote.isBusy],
      [true, 0, false],
    );
    const error = limitMs === 5000
      ? await assertRejects(() => call, StuckError, "has not paused")
      : await assertRejects(() => call, StartTimeoutError, "within 20 s");
    assertEquals(error.name, error.constructor.name);
  }
});

Deno.test("remote: time in which the page itself was busy doesn't count as silence", () => {
  using browser = new FakeBrowser();
  new Remote("").call("hash");
  browser.skip(60_000);
  browser.wait(1000);
  assertEquals(browser.workers[0]!.isTerminated, false);
});

Deno.test("remote: a worker is busy once its current call has taken more than 500 ms", () => {
  using browser = new FakeBrowser();
  const remote = new Remote("");
  remote.call("hash");
  browser.skip(500);
  remote.call("hash");
  assertEquals(remote.isBusy, false);
  browser.skip(1);
  assertEquals(remote.isBusy, true);
  browser.workers[0]!.onmessage({ data: { id: 0, result: "" } });
  assertEquals(remote.isBusy, false);
});

Deno.test("remote: an error of the worker rejects its calls, and doesn't reach the page", async () => {
  using browser = new FakeBrowser();
  const remote = new Remote("");
  let prevented = 0;
  for (const message of ["Broken", ""]) {
    const call = remote.call("hash");
    browser.workers.at(-1)!.onerror({
      message,
      preventDefault: () => prevented++,
    });
    await assertRejects(
      () => call,
      SessionError,
      message || "The worker failed to start",
    );
  }
  assertEquals(prevented, 2);
});

Deno.test("painter: it sends only what has changed, and is behind with two unpainted pictures", () => {
  using browser = new FakeBrowser();
  const errors: string[] = [];
  using _report = replaced(globalThis, {
    reportError: (error) => void errors.push(error.message),
  });
  const painter = new Painter(
    { transferControlToOffscreen: () => "canvas" } as never,
  );
  const worker = browser.workers[0]!;
  painter.paint({ a: 1, b: 1 } as never);
  assertEquals(painter.isBehind, false);
  painter.paint({ a: 1, b: 2 } as never);
  assertEquals(painter.isBehind, true);
  worker.onmessage({ data: "painted" });
  assertEquals(painter.isBehind, false);
  assertEquals<unknown>(worker.received, [
    { canvas: "canvas" },
    { a: 1, b: 1 },
    { b: 2 },
  ]);
  worker.onerror({ message: "No", preventDefault() {} });
  painter.end();
  assertEquals(
    [errors, worker.isTerminated],
    [[
      "The network can't be painted: No",
    ], true],
  );
});
