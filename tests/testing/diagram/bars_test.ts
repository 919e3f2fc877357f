import { assertEquals } from "@std/assert";
import { layOutBars } from "../../../lib/testing/diagram/bars.ts";
import type { Row } from "../../../lib/testing/diagram/rows.ts";
import {
  endRpc,
  heal,
  layOutPair,
  startFault,
  startRpc,
  toRows,
} from "./events.ts";

function describeBars(rows: Row[]): string[] {
  return layOutBars(rows, layOutPair().lanes, 99).map((
    { kind, column, fromY, toY, tooltip },
  ) => `${kind} ${fromY}-${toY} in ${column}, ${tooltip}`);
}

Deno.test("bars: an RPC takes the first free column of its node", () => {
  assertEquals(
    describeBars(
      toRows(
        startRpc(1, "n1"),
        startRpc(1),
        startRpc(2),
        endRpc(1),
        startRpc(3),
      ),
    ),
    [
      "replied 1-3 in 0, n0: RPC 1 waits from 0 ms to 0 ms: replied",
      "waiting 0-99 in 0, n1: RPC 1 waits from 0 ms",
      "waiting 2-99 in 1, n0: RPC 2 waits from 0 ms",
      "waiting 4-99 in 0, n0: RPC 3 waits from 0 ms",
    ],
  );
});

Deno.test("bars: a crash cancels its node's RPCs, and a pause doesn't", () => {
  assertEquals(
    describeBars(
      toRows(
        startRpc(1),
        startRpc(1, "n1"),
        startFault(0, "crash"),
        startFault(1, "pause", "n1"),
        heal(0),
      ),
    ),
    [
      "cancelled 0-2 in 0, n0: RPC 1 waits from 0 ms: lost in a crash",
      "crash 2-4 in 0, n0: crash",
      "waiting 1-99 in 0, n1: RPC 1 waits from 0 ms",
      "pause 3-99 in 0, n1: pause",
    ],
  );
});

Deno.test("bars: there is none for other faults, or without a start, a lane or a height", () => {
  assertEquals(
    describeBars(
      toRows(startFault(0, "drift"), heal(0), endRpc(1), startRpc(1, "n9")),
    ),
    [],
  );
  assertEquals(
    describeBars([{ event: startRpc(1), y: 99, part: "after" }]),
    [],
  );
});

Deno.test("bars: the search for a free column ends at the tenth", () => {
  const rows = toRows(...Array.from({ length: 12 }, (_, id) => startRpc(id)));
  assertEquals(
    layOutBars(rows, layOutPair().lanes, 99).map(({ column }) => column),
    [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 9, 9],
  );
});
