import { assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import { EventQueue } from "../../../lib/testing/util/event_queue.ts";

Deno.test("EventQueue: first shows the next event without taking it", () => {
  const queue = new EventQueue();
  const event = () => {};
  queue.add(1, event);
  assertStrictEquals(queue.first, event);
  assertStrictEquals(queue.take(), event);
  assertEquals(queue.first, undefined);
  assertThrows(() => queue.take(), TypeError, "the queue is empty");
});
