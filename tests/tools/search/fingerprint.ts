import { createHash } from "node:crypto";
import { canonical } from "../../../lib/util/canonical.ts";

/** Returns a short hash of a large value that must not change. */
export function fingerprint(value: unknown): string {
  return createHash("sha256").update(canonical(value)).digest("hex").slice(
    0,
    12,
  );
}
