import { assertEquals } from "@std/assert";
import {
  capacityOfMachine,
  lacksMemory,
} from "../../../lib/tools/process/capacity.ts";
import { test } from "../../support/permissions.ts";

test({
  name: "a container's memory limits the processes that run at once",
  ignore: Deno.build.os !== "linux",
  fn() {
    const memory = { totalBytes: 480e6, freeBytes: () => 100e6 };
    assertEquals(capacityOfMachine(memory).processes, 10);
    assertEquals(lacksMemory(memory), true);
    assertEquals(lacksMemory({ ...memory, freeBytes: () => 400e6 }), false);
  },
});
