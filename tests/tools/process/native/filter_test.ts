import { assertEquals } from "@std/assert";
import { filterFor } from "../../../../lib/tools/process/native/filter.ts";
import { stops } from "./fake_filter.ts";

const CALLS = ["futex", "read", "write", "mmap", "epoll_pwait"] as const;
const [usual, polling, interleaving] =
  (["usual", "polling", "interleaving"] as const).map((kind) =>
    filterFor(CALLS, kind)
  );

Deno.test("filter: only the listed calls stop, and mmap only for code from a file", () => {
  for (const filter of [usual!, polling!, interleaving!]) {
    assertEquals(
      [stops(filter, "futex"), stops(filter, "close")],
      [true, false],
    );
    const map = (access: number, fd: number) =>
      stops(filter, "mmap", 0, 0, access, 0, fd);
    assertEquals([map(5, 3), map(3, 3), map(5, -1)], [true, false, false]);
  }
});

Deno.test("filter: short writes to stdout and stderr pass, unless threads interleave or messages are observed", () => {
  const writes = (filter: Uint8Array) =>
    [[1, 4096], [2, 4096], [1, 4097], [2, 4097], [3, 1]].map(([fd, size]) =>
      stops(filter, "write", fd!, 0, size!)
    );
  assertEquals(writes(usual!), [false, false, true, true, true]);
  assertEquals(writes(polling!), [false, false, true, true, true]);
  assertEquals(writes(interleaving!), [true, true, true, true, true]);
  assertEquals(writes(filterFor(CALLS, "usual", { stopsAtMessages: true })), [
    true,
    false,
    true,
    true,
    true,
  ]);
});

Deno.test("filter: only a program that polls reads stdin, and polls with a timeout of 0, without a stop", () => {
  const calls = (filter: Uint8Array) => [
    stops(filter, "read", 0, 1, 1, 1),
    stops(filter, "read", 3),
    stops(filter, "epoll_pwait", 3, 1, 1, 0),
    stops(filter, "epoll_pwait", 0, 0, 0, 1),
  ];
  assertEquals(calls(polling!), [false, true, false, true]);
  assertEquals(calls(usual!), [true, true, true, true]);
});
