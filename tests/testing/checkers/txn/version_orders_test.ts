/** The order of a register's values. */
import { assertEquals } from "@std/assert";
import { listAccesses } from "../../../../lib/testing/checkers/txn/accesses.ts";
import { addSessionOrders } from "../../../../lib/testing/checkers/txn/sessions.ts";
import {
  compareFinalReads,
  orderByData,
  orderByRealTime,
  type VersionOrders,
} from "../../../../lib/testing/checkers/txn/version_orders.ts";
import { r, txn, w } from "../../../support/checkers/txn_steps.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";

const accessesIn = (...steps: Step[]) => historyOf(steps).flatMap(listAccesses);
const edgesIn = (orders: VersionOrders) =>
  [...orders.values()].flatMap((order) => [...order.edges()]).map((edge) =>
    edge.join(" < ")
  );

Deno.test("version orders: a write follows null and its first read, and precedes the final value", () => {
  const accesses = accessesIn(txn([r(7, 1), r(7, 5), w(7, 2)]), txn([r(7, 2)]));
  const known = ["null < 2", "1 < 2"];
  assertEquals(edgesIn(orderByData(accesses, new Map())), known);
  for (const final of ["null", "2"]) {
    assertEquals(
      edgesIn(orderByData(accesses, new Map([["7", final]]))),
      known,
    );
  }
  assertEquals(edgesIn(orderByData(accesses, new Map([["7", "3"]]))), [
    ...known,
    "2 < 3",
  ]);
});

Deno.test("version orders: equal final reads give the final value", () => {
  const final = txn([r(7, 1)], { final: true });
  assertEquals(compareFinalReads(accessesIn(final, final)), {
    agreed: new Map([["7", "1"]]),
    disagreements: [],
  });
});

Deno.test("version orders: real time orders the writes of a transaction without a reply, but not its reads", () => {
  assertEquals(
    edgesIn(
      orderByRealTime(
        accessesIn(
          txn([w(7, 1)]),
          txn([r(7, null), w(7, 2)], { status: "info" }),
        ),
      ),
    ),
    ["1 < 2"],
  );
});

Deno.test("version orders: a session orders the values that it saw of a written key", () => {
  const accesses = accessesIn(txn([w(7, 1), r(8, 1)]), txn([r(7, 2), r(8, 2)]));
  const orders = orderByData(accesses, new Map());
  assertEquals(addSessionOrders(accesses, orders), []);
  assertEquals(edgesIn(orders), ["null < 1", "1 < 2"]);
});
