/** `gyre sim` as a program. The package `@gyre/cli` has its code. */
import process from "node:process";

try {
  await import("@gyre/cli/sim.js");
} catch (error) {
  console.error(
    `gyre sim: can't load the package @gyre/cli, which has Gyre's commands. Install it as the README of @gyre/node says.\n${error.message}`,
  );
  process.exit(2);
}
