/** Registers tests that leave journals locked, as a killed node would. */
import { test } from "../../support/permissions.ts";

/** A lock is an open file, which Deno 2.7 would report as a leak. */
export function journalTest(
  name: string,
  fn: () => void | Promise<void>,
): void {
  test({ name, fn, sanitizeResources: false });
}
