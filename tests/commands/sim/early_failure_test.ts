/** The announcement of a failure, while a search works on its verdict. */
import { assert, assertEquals } from "@std/assert";
import { EarlyFailure } from "../../../lib/commands/sim/early_failure.ts";
import { heldTimers } from "../fake_computer.ts";

Deno.test("early failure: the latest one is printed within a second of the first", () => {
  using timers = heldTimers();
  const printed: string[] = [];
  const early = new EarlyFailure((line) => printed.push(line));
  early.announce(["seed 2"]);
  early.announce(["seed 1", "a.py:7"]);
  const [delayMs = Infinity, ...others] = timers.delays();
  assert(delayMs < 1000);
  assertEquals([printed, others], [[], []]);
  timers.fire();
  assertEquals(printed, ["seed 1", "a.py:7"]);
  early.announce(["seed 3"]);
  assertEquals(timers.delays(), [delayMs, delayMs]);
});

Deno.test("early failure: a quick verdict replaces it", () => {
  using timers = heldTimers();
  const early = new EarlyFailure(() => {});
  early.announce(["seed 1"]);
  early.cancel();
  assertEquals(timers.delays(), []);
});
