/** The rule of `gyre leaks`, with the shapes that real heaps have. */
import { assert, assertEquals } from "@std/assert";
import {
  findLastingGrowth,
  findPlateau,
} from "../../../../lib/tools/leaks/by_size/growth.ts";
import type { Sample } from "../../../../lib/tools/leaks/sample.ts";

const MB = 1e6;
const MESSAGES_PER_MS = 0.1;
/** The usage after a number of messages. */
type Shape = (messages: number) => Partial<Sample>;

/** Returns each prefix of a run with two million messages. */
function* runs(shape: Shape): Generator<Sample[]> {
  const samples: Sample[] = [];
  for (let ms = 100; ms * MESSAGES_PER_MS < 2e6; ms *= 1 + 1 / 64) {
    const unanswered = ms * MESSAGES_PER_MS;
    const counts = { rpcs: 0, serviceCalls: 0, requests: 0, replies: 0 };
    const usage = { bytes: 5 * MB, threads: 1, files: 3 };
    samples.push({ ms, unanswered, ...counts, ...usage, ...shape(unanswered) });
    yield samples;
  }
}

const LEAKS: Record<string, Shape> = {
  "80 bytes for each message": (n) => ({ bytes: 5 * MB + 80 * n }),
  "a table that doubles": (n) => ({
    bytes: MB + 80 * 2 ** Math.ceil(Math.log2(n)),
  }),
  "a leak under garbage": (n) => ({
    bytes: 25 * MB + 80 * n + 1000 * (n % 8000),
  }),
  "a leak that first fills free space": (n) => ({
    bytes: 2 * MB + Math.max(4 * MB, 80 * n),
  }),
};

for (const [name, shape] of Object.entries(LEAKS)) {
  Deno.test(`growth: ${name} is a leak, and no plateau claims otherwise`, () => {
    for (const samples of runs(shape)) {
      if (findLastingGrowth(samples)) return;
      const { from, to, visibleBytes } = findPlateau(samples) ?? {};
      assert(!from || visibleBytes! / (to!.unanswered - from.unanswered) > 64);
    }
    throw new Error("it was not found");
  });
}

const CORRECT: Record<string, Shape> = {
  "a heap that triples": (n) => ({
    bytes: 25 * MB + Math.min(50 * MB, 200 * n),
  }),
  "a small heap that fills": (n) => ({
    bytes: MB + Math.min(10 * MB, 200 * n),
  }),
  "a deadline of two minutes": (n) => ({
    bytes: MB + 8000 * Math.min(n, 12_000),
  }),
  "one jump": (n) => ({ bytes: n < 30_000 ? 5 * MB + n : 100 * MB }),
  "garbage": (n) => ({ bytes: 25 * MB + 4000 * (n % 2000) }),
};

for (const [name, shape] of Object.entries(CORRECT)) {
  Deno.test(`growth: ${name} is no leak, and ends in a plateau`, () => {
    let hasPlateau = false;
    for (const samples of runs(shape)) {
      assertEquals(findLastingGrowth(samples), undefined);
      hasPlateau ||= findPlateau(samples) !== undefined;
    }
    assert(hasPlateau);
  });
}

Deno.test("growth: there is no plateau while threads or files grow", () => {
  for (const resource of ["threads", "files"]) {
    for (const samples of runs((n) => ({ [resource]: Math.floor(n / 1000) }))) {
      assertEquals(findPlateau(samples), undefined);
    }
  }
});

Deno.test("growth: garbage is no leak, however much of it there is", () => {
  for (const samples of runs((n) => ({ bytes: 5 * MB + 1e5 * (n % 700) }))) {
    assertEquals(findLastingGrowth(samples), undefined);
  }
});
