/** Refuses journals in files where the runtime can't keep them safe. */
import process from "node:process";

/**
 * The faults of Bun's `node:fs`, by platform. On Windows, its `open` drops the flag
 * that takes a lock. On macOS, its `fsync` doesn't use `F_FULLFSYNC`.
 */
const FAULTS_OF_BUN: Partial<Record<string, string>> = {
  win32: "Bun can't lock a file on Windows, so two nodes could share a journal",
  darwin:
    "Bun doesn't flush the disk's cache on macOS, so a power cut could lose acknowledged writes",
};

/** @throws {Error} This runtime can't lock or sync a file on this platform. */
export function checkRuntime(): void {
  if (!("bun" in process.versions)) return;
  const fault = FAULTS_OF_BUN[process.platform];
  if (fault === undefined) return;
  throw new Error(
    `${fault}: run the program with Deno or Node.js, or without a journal`,
  );
}
