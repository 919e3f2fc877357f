import { assertEquals } from "@std/assert";
import { capacityOfMachine } from "../../lib/process/capacity.ts";
import { test } from "../support/permissions.ts";

test({
  name: "a container's memory limits the processes that run at once",
  ignore: Deno.build.os !== "linux",
  async fn() {
    const capacity = capacityOfMachine({
      totalBytes: 480e6,
      freeBytes: () => 100e6,
    });
    assertEquals([capacity.processes, await capacity.load()], [10, "full"]);
  },
});
