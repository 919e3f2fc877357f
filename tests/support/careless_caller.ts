/** Tests that the library shares no data with its caller. */
import { assertEquals } from "@std/assert";

/** A caller of the library, which may or may not change the objects that it has seen. */
export interface Caller {
  /** Notes an object that was passed to the library, or came from it. Returns it. */
  holds<T>(value: T): T;
  /** Like `holds`, but returns a copy that stays intact. */
  reads<T>(value: T): T;
  /** A careless caller now ruins all objects that it holds. */
  movesOn(): void;
}

/**
 * Runs a scenario twice, and asserts that a careless caller observes the same as a
 * careful one. Returns the observation.
 */
export async function assertNothingShared<T>(
  scenario: (caller: Caller) => T | Promise<T>,
): Promise<T> {
  const careful = await scenario(createCaller(() => {}));
  assertEquals(await scenario(createCaller(ruin)), careful);
  return careful;
}

function createCaller(change: (value: unknown) => void): Caller {
  const held: unknown[] = [];
  function holds<T>(value: T): T {
    held.push(value);
    return value;
  }
  return {
    holds,
    reads: (value) => structuredClone(holds(value)),
    movesOn: () => held.splice(0).forEach(change),
  };
}

/** Replaces all contents of arrays, maps and plain objects, unless they are frozen. */
function ruin(value: unknown): void {
  if (value instanceof Map) return value.clear();
  if (typeof value !== "object" || value === null) return;
  const isArray = Array.isArray(value);
  if (!isArray && Object.getPrototypeOf(value) !== Object.prototype) return;
  for (const [name, part] of Object.entries(value)) {
    ruin(part);
    Reflect.deleteProperty(value, name);
  }
  if (isArray) Reflect.set(value, "length", 0);
  Reflect.set(value, isArray ? 0 : "ruined", "ruined");
}
