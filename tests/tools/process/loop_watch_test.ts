/** Loops that let virtual time pass, and the correct nodes that resemble them. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { EndlessLoop, type Guest } from "../../../lib/tools/process/guest.ts";
import { LoopWatch } from "../../../lib/tools/process/loop_watch.ts";
import { stopClock } from "../../support/stopped_clock.ts";

/** The actions of a guest in one run. */
interface Step {
  hasRequest?: boolean;
  pausedUs?: number;
  logs?: number;
  logsLines?: number;
  sends?: boolean;
  waits?: boolean;
  isHeldUp?: boolean;
}

/** Runs a guest 1000 times, 100 ms apart. */
function watched(stepAt: (index: number) => Step): LoopWatch {
  let step: Step;
  const guest: Partial<Guest> = {
    isHeldUp: () => step.isHeldUp ?? false,
    run() {
      if (step.sends) watch.recordOutput();
      watch.recordLog(step.logs ?? 0, step.logsLines);
      return step.waits || step.isHeldUp ? 1 : undefined;
    },
  };
  const watch = new LoopWatch(guest as Guest, {
    hasRequest: () => step.hasRequest ?? false,
  });
  for (let i = 0, us = 0; i < 1000; i++) {
    step = stepAt(i);
    watch.run(1, us += step.pausedUs ?? 100_000);
  }
  return watch;
}

Deno.test("a loop that logs is ended, also if a full pipe holds it up", () => {
  for (const isHeldUp of [false, true]) {
    assertThrows(
      () => watched(() => ({ logs: 1e6, isHeldUp })),
      EndlessLoop,
      "logs 32 MB",
    );
  }
});

Deno.test("a loop that logs short lines is ended sooner, unless it waits or logs slowly", () => {
  const step = { logs: 1e5, logsLines: 5e4 };
  assertThrows(() => watched(() => step), EndlessLoop, "logs 2 million lines");
  assertThrows(() => watched((i) => i < 500 ? {} : step), EndlessLoop);
  watched((i) => ({ ...step, waits: i % 41 === 0 }));
  watched(() => ({ ...step, pausedUs: 1e6 }));
});

Deno.test("a loop that logs very fast is ended even if it waits, unless it sends", () => {
  const step = { logs: 1e6, waits: true, pausedUs: 1000 };
  assertThrows(
    () => watched(() => step),
    EndlessLoop,
    "logs 200 MB in a second",
  );
  watched((i) => ({ ...step, sends: i % 100 === 0 }));
});

Deno.test("a chatty node that waits, sends, or logs slowly is in no loop", () => {
  watched((i) => ({ logs: 1e6, waits: i % 30 === 0 }));
  watched((i) => ({ logs: 1e6, sends: i % 30 === 0 }));
  watched(() => ({ logs: 1e5 }));
});

Deno.test("a node spins only if it fell silent when it stopped waiting", () => {
  assert(watched((i) => ({ waits: i < 900, sends: i <= 900 })).isSpinning);
  assert(watched((i) => ({ waits: i < 9, sends: i <= 900 })).isSpinning);
  assert(!watched((i) => ({ sends: i <= 900 })).isSpinning);
  assert(!watched((i) => ({ waits: i % 4 === 0, sends: i === 0 })).isSpinning);
  assert(!watched((i) => ({ sends: i === 0, waits: true })).isSpinning);
});

Deno.test("a node that spins is ended only if it ignores a request for 6 s", () => {
  const asked = (stepAt: (index: number) => Step) =>
    watched((i) => ({ sends: i === 0, hasRequest: true, ...stepAt(i) }));
  assertThrows(() => asked(() => ({})), EndlessLoop, "runs for 6 s");
  asked((i) => ({ hasRequest: i > 950 }));
  asked((i) => ({ hasRequest: i > 990, pausedUs: 60e6 }));
  asked((i) => ({ waits: i % 50 === 0 }));
  asked((i) => ({ sends: i < 50 })); // it polls by design
  asked(() => ({ sends: false })); // it is still starting
});

Deno.test("a node is occupied once it has logged 100 kB, or ignored a request for over 5 ms", () => {
  const isOccupied = (step: Step) =>
    watched((i) => i < 999 ? { sends: true } : step).isOccupied;
  using _ = stopClock();
  assertEquals([100_000, 100_001].map((logs) => isOccupied({ logs })), [
    false,
    true,
  ]);
  assertEquals(
    [5000, 5001].map((pausedUs) => isOccupied({ hasRequest: true, pausedUs })),
    [false, true],
  );
});

Deno.test("a node spins only after half a second", () => {
  const spins = (pausedUs: number, outputs: number) =>
    watched((i) =>
      i < 999 ? { waits: i < 998, sends: i < outputs } : { pausedUs }
    ).isSpinning;
  for (const outputs of [1, 2]) {
    assertEquals(
      [spins(500_000, outputs), spins(500_001, outputs)],
      [false, true],
    );
  }
  assertEquals(spins(9e6, 0), false);
});
