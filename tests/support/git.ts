import { succeed } from "./succeed.ts";

/** These settings let a test commit, however the user has configured Git. */
const SETTINGS = [
  "user.name=Test",
  "user.email=test@example.com",
  "commit.gpgsign=false",
  "core.autocrlf=false",
].flatMap((setting) => ["-c", setting]);

/** Returns a function that runs Git in a folder, and rejects if Git fails. */
export function gitIn(cwd: string): (...args: string[]) => Promise<string> {
  return (...args) => succeed(["git", ...SETTINGS, ...args], cwd);
}
