import { assert, assertEquals } from "@std/assert";
import { findForwardingLoop } from "../../../../lib/testing/causes/detectors/forwarding_loop.ts";
import type { ForwardingLoop } from "../../../../lib/testing/causes/detectors/flood.ts";
import {
  LOST,
  nameMessage,
  play,
  Run,
  type Script,
  tell,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Passes a message around a ring. Each hop takes 1 ms, after a wait in the node. */
function circulate(
  { nodes = 4, copies = 251, waitMs = 0, travelMs = 1 } = {},
  run = new Run().broadcast(7),
): Run {
  for (const i of upTo(copies)) {
    run.wait(waitMs).send(
      `n${i % nodes}`,
      `n${(i + 1) % nodes}`,
      {},
      { travelMs },
    );
    run.wait(travelMs);
  }
  return run;
}

function find(run: Run): ForwardingLoop | undefined {
  const table = run.table();
  return findForwardingLoop(table.internal, table);
}

Deno.test("a circle needs 250 copies that were each forwarded within 10 ms", () => {
  assertEquals(
    tell(find(circulate({ waitMs: 10 }))),
    'The same "tell" goes round and round: n0 → n1 → n2 → n3 → n0 [forward-once]',
  );
  assert(!find(circulate({ waitMs: 11 })));
  assert(!find(circulate({ copies: 250 })));
});

Deno.test("nine of ten copies in a circle must be forwarded at once", () => {
  const afterSlowStart = (copies: number) =>
    find(circulate({ copies }, circulate({ copies: 32, waitMs: 11 })));
  assertEquals([278, 279].filter(afterSlowStart), [279]);
});

Deno.test("a circle has up to 64 nodes, and forwards eight copies on one link", () => {
  assertEquals(
    [449, 450].filter((copies) => find(circulate({ nodes: 64, copies }))),
    [450],
  );
  assert(!find(circulate({ nodes: 65, copies: 500 })));
});

Deno.test("two nodes, or one alone, can form a circle", () => {
  assertEquals(find(circulate({ nodes: 2 }))?.messages.map(nameMessage), [
    "n0>n1 tell",
    "n1>n0 tell",
  ]);
  assertEquals(
    find(circulate({ nodes: 1 }))?.messages.map(({ sentMs }) => sentMs),
    [1],
  );
});

Deno.test("a circle starts at a client's request, and lasts for half of the remaining run", () => {
  assert(!find(circulate({}, new Run())));
  assert(
    !find(
      circulate({}, play((run) => run.send("n1", "n0", { type: "other" }))),
    ),
  );
  assertEquals(
    [500, 501].filter((endMs) => find(circulate().at(endMs).broadcast(8))),
    [500],
  );
});

Deno.test("up to three nodes may be on timers, if copies wait for a twentieth of a plausible interval", () => {
  assert(!find(circulate({ nodes: 3, waitMs: 3, travelMs: 17 })));
  assert(find(circulate({ nodes: 3, waitMs: 3, travelMs: 18 })));
  assert(find(circulate({ nodes: 3, waitMs: 0.125, travelMs: 0.125 })));
});

Deno.test("a copy that its sender never received rules a circle out, unless it may be a retry", () => {
  const after = (script: Script) =>
    find(circulate({}, play((run) => script(run.broadcast(7)))));
  const lose: Script = (run) => run.send("n0", "n9", {}, LOST);
  assert(!after((run) => upTo(2).forEach(() => run.send("n0", "n9"))));
  assert(
    !after((run) => {
      lose(run);
      run.send("n8", "n9");
    }),
  );
  assert(after((run) => {
    lose(run);
    run.send("n0", "n9");
  }));
  assert(
    after((
      run,
    ) => {
      lose(run);
      run.send("n9", "n0", {}, { travelMs: Infinity });
    }),
  );
});

Deno.test("nodes that forward to all peers but the sender have no circle of two", () => {
  const run = new Run().broadcast(7);
  const node = (i: number) => `n${i % 3}`;
  // One copy goes round in each direction.
  for (const i of upTo(130)) {
    run.send(node(i), node(i + 1), {}, { travelMs: 1 });
    run.send(node(2 * i), node(2 * i + 2), {}, { travelMs: 1 });
    run.wait(1);
  }
  assertEquals(find(run)?.messages.map(({ src }) => src), ["n0", "n1", "n2"]);
});

Deno.test("neither a copy that arrives much later nor another message hides a circle", () => {
  const run = new Run().broadcast(7);
  run.send("n0", "n2", {}, { travelMs: 1000 });
  run.send("n8", "n9", { type: "other" });
  assert(find(circulate({}, run)));
});
