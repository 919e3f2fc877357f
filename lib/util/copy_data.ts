/** Copies values that pass between the library and its caller. */

/** Parts below this depth are not copied, so that no value overflows the stack. */
const MAX_COPIED_DEPTH = 1000;

/**
 * Returns a deep copy of arrays, plain objects, maps, sets and dates. Functions and
 * instances of other classes are kept as they are, because a copy would lack their
 * private state. So is a reference that closes a cycle.
 *
 * Use it for values that return to the caller's code. Unlike `copyJson`, it keeps
 * `undefined`, `Infinity` and bigints. Unlike `structuredClone`, it accepts any value.
 */
export function copyData<T>(value: T): T {
  return copyPart(value, []) as T;
}

/** @param ancestors The objects that contain the part, outermost first. */
function copyPart(part: unknown, ancestors: object[]): unknown {
  if (typeof part !== "object" || part === null) return part;
  if (ancestors.length === MAX_COPIED_DEPTH || ancestors.includes(part)) {
    return part;
  }
  ancestors.push(part);
  const copy = Array.isArray(part)
    ? copyItems(part, ancestors)
    : copyObject(part, ancestors);
  ancestors.pop();
  return copy;
}

function copyObject(original: object, ancestors: object[]): object {
  switch (Object.getPrototypeOf(original)) {
    case Object.prototype:
      return copyFields(original, ancestors);
    case null:
      return Object.setPrototypeOf(copyFields(original, ancestors), null);
    case Map.prototype:
      return new Map(copyItems([...original as Map<never, never>], ancestors));
    case Set.prototype:
      return new Set(copyItems([...original as Set<never>], ancestors));
    case Date.prototype:
      return new Date(original as Date);
    default:
      return original;
  }
}

function copyItems<T>(items: readonly T[], ancestors: object[]): T[] {
  const copy = items.slice();
  for (let i = 0; i < copy.length; i++) {
    if (typeof copy[i] === "object") {
      copy[i] = copyPart(copy[i], ancestors) as T;
    }
  }
  return copy;
}

function copyFields(fields: object, ancestors: object[]): object {
  const copy: Record<string, unknown> = { ...fields };
  for (const name in copy) {
    const field = copy[name];
    if (typeof field === "object") copy[name] = copyPart(field, ancestors);
  }
  return copy;
}
