/** Both sides of each bound in the rules that judge a node by its size. */
import { assertEquals } from "@std/assert";
import {
  findLastingGrowth,
  findPlateau,
} from "../../../../lib/tools/leaks/by_size/growth.ts";
import {
  findDriver,
  judgePlateau,
} from "../../../../lib/tools/leaks/by_size/rules.ts";
import type { Sample } from "../../../../lib/tools/leaks/sample.ts";
import { sample } from "../../../support/leaks/made_up.ts";

const MB = 1e6;

/** Returns samples at the start, early on, and after a quarter, a half and the whole of a run. */
function sizes(megabytes: number[], endMs = 240_000): Sample[] {
  return [0, 1 / 8, 1 / 4, 1 / 2, 1].map((share, i) =>
    sample({ ms: share * endMs, bytes: megabytes[i]! * MB })
  );
}

Deno.test("by size: growth lasts if it is large, keeps its pace, and exceeds the early peaks", () => {
  const cases: [string, number[], boolean][] = [
    ["four times the start", [5, 5, 8, 12, 20], true],
    ["less than that", [5.1, 5, 8, 12, 20], false],
    ["6 MB in the second half", [1, 1, 2, 5, 11], true],
    ["less than that", [1, 1, 2, 5, 10.9], false],
    ["equal gains", [1, 1, 2, 10, 18], true],
    ["slowing down", [1, 1, 2, 10, 17.9], false],
    ["eight times the gain", [1, 1, 2, 3, 11], true],
    ["a sudden jump", [1, 1, 2, 3, 11.1], false],
    ["a lower early peak", [1, 19.9, 8, 12, 20], true],
    ["an equal early peak", [1, 20, 8, 12, 20], false],
  ];
  for (const [name, megabytes, isLeak] of cases) {
    const samples = sizes(megabytes);
    assertEquals<unknown>(
      findLastingGrowth(samples),
      isLeak ? samples.slice(2) : undefined,
      name,
    );
  }
  assertEquals(findLastingGrowth(sizes([5, 5, 8, 12, 20], 239_999)), undefined);
  assertEquals(findLastingGrowth([]), undefined);
});

/** Returns a run whose last sample differs from the earlier ones. */
function endingWith(last: Partial<Sample>, bytes = 10 * MB): Sample[] {
  const ms = last.ms ?? 240_000;
  return [
    sample({ bytes }),
    sample({ ms: ms / 2, bytes }),
    sample({ ms, bytes, ...last }),
  ];
}

Deno.test("by size: a plateau may gain two threads and a quarter of the free heap, but no file", () => {
  const visible = (last: Partial<Sample>, bytes?: number) =>
    findPlateau(endingWith(last, bytes))?.visibleBytes;
  assertEquals(
    [
      visible({ bytes: 10.75 * MB, threads: 2 }),
      visible({ bytes: 100 * MB }, 95 * MB),
      visible({ bytes: 5 * MB }),
    ],
    [3.75 * MB, 25 * MB, 3 * MB],
  );
  const rising = [
    { bytes: 10.76 * MB },
    { threads: 3 },
    { files: 1 },
    { ms: 239_999 },
  ];
  for (const last of rising) assertEquals(visible(last), undefined);
});

Deno.test("by size: a pass would have shown 64 bytes per message, and a silent node is watched for an hour", () => {
  const enough = 3 * MB / 64;
  const pass = {
    verdict: "no-leak",
    messages: enough,
    bytes: 10 * MB,
    smallestLeak: 64,
  };
  const tooFew = { verdict: "unknown", reason: "too-few" };
  const alone = { requests: enough - 875, serviceCalls: 875, replies: 23_000 };
  const cases: [Partial<Sample>, object | undefined][] = [
    [{ rpcs: enough, requests: 10 * enough, unanswered: 1 }, pass],
    [{ rpcs: enough - 1, unanswered: 1 }, undefined],
    [{ rpcs: enough, requests: 10 * enough + 1, unanswered: 1 }, tooFew],
    [alone, pass],
    [{ ...alone, replies: 22_999 }, tooFew],
    [{ ...alone, unanswered: 1 }, tooFew],
    [{ requests: 1, ms: 7_200_000 }, tooFew],
    [{ requests: 1, ms: 7_199_998 }, undefined],
  ];
  for (const [last, verdict] of cases) {
    assertEquals<unknown>(judgePlateau(endingWith(last)), verdict);
  }
});

Deno.test("by size: a leak follows messages only with more than one RPC in ten requests, at a steady rate", () => {
  const driver = (
    requests: number,
    laterRpcs: number,
    growth: number,
    rpcs: number,
  ) =>
    findDriver([
      sample({ ms: 1, rpcs: 50, requests: 500 }),
      sample({ ms: 2, rpcs: 60 }),
      sample({ ms: 3, rpcs: 60 + laterRpcs, requests: 500 + requests }),
    ], { level: 1, growth, rpcs });
  assertEquals(
    [
      driver(199, 10, 0.51, 1),
      driver(200, 10, 0.51, 1),
      driver(199, 10, 0.5, 0.5),
      driver(199, 13, 0.5, 0.49),
      driver(199, 14, 0.5, 0.49),
      driver(200, 10, 0.5, 0.49),
    ],
    ["message", "hour", "request", "message", "request", "request"],
  );
});
