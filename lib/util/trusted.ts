/** Lets Gyre's own callbacks skip the copies that guard against a user's. */

const trustedObjects = new WeakSet<object>();

/**
 * Declares that an object's functions are synchronous, and never change data that they
 * get or return. The mark doesn't pass to a copy, such as `{ ...workload, check }`.
 */
export function trusted<T extends object>(functions: T): T {
  trustedObjects.add(functions);
  return functions;
}

/** Whether {@linkcode trusted} has marked an object. */
export function isTrusted(functions: object): boolean {
  return trustedObjects.has(functions);
}
