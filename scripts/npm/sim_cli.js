/** `gyre sim` as a program. The package `@gyre/cli` has its code. */
import process from "node:process";

const ADVICE = "Deno" in globalThis
  ? 'Run deno task npm in a clone of Gyre. In deno.json, map "@gyre/cli/" to the folder dist/cli/ of that clone.'
  : "Run npx -y deno task npm in a clone of Gyre, and then here: npm install --no-save PATH_OF_THE_CLONE/dist/cli";

try {
  await import("@gyre/cli/sim.js");
} catch (error) {
  console.error(
    `gyre sim: can't load the package @gyre/cli, which has Gyre's commands.\n${ADVICE}\n${error.message}`,
  );
  process.exit(2);
}
