/** Makes dist/node: the programs of the end-to-end tests for Node.js, which use the npm packages that `deno task npm` made. */
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../../deno.json" with { type: "json" };
import { stripTypes } from "../../../lib/tools/modules/strip_types.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const dir = join(root, "dist/node");
const PROGRAMS = [
  "tests/end_to_end/node/faulty_node.ts",
  "tests/end_to_end/node/journal_node.ts",
  "tests/end_to_end/node/talkative_node.ts",
];
/** Stands in for the parts of Deno's API that the programs use. */
const PRELUDE = `import process from "node:process";
const Deno = { args: process.argv.slice(2), exit: process.exit };
`;

/** Translates a program for Node.js. It imports the package, and uses its line splitter. */
function translate(code: string): string {
  const program = stripTypes(code)
    .replace(/^import .* from "@std\/streams.*\n/m, "")
    .replaceAll("new TextLineStream()", "undefined");
  return PRELUDE + Object.entries(config.exports).reduce(
    (code, [entry, path]) =>
      code.replace(
        `"../../../${path.slice(2)}"`,
        `"@gyre/node${entry.slice(1)}"`,
      ),
    program,
  );
}

Deno.mkdirSync(dir, { recursive: true });
Deno.writeTextFileSync(
  join(dir, "package.json"),
  JSON.stringify({ private: true, type: "module" }),
);
const npm = Deno.build.os === "windows" ? "npm.cmd" : "npm";
const { success, stderr } = await new Deno.Command(npm, {
  args: [
    "install",
    "--silent",
    "--no-audit",
    "--no-fund",
    "--force",
    join(root, `dist/gyre-node-${config.version}.tgz`),
    join(root, `dist/gyre-cli-${config.version}.tgz`),
  ],
  cwd: dir,
  stdin: "null",
  stdout: "null",
  stderr: "piped",
}).output();
if (!success) {
  console.error(`node_project: ${new TextDecoder().decode(stderr).trim()}`);
  Deno.exit(1);
}
Deno.writeTextFileSync(
  join(dir, "main.mjs"),
  'import "./node_modules/@gyre/cli/gyre.js";\n',
);
for (const program of PROGRAMS) {
  const name = basename(program).replace(/ts$/, "mjs");
  const code = Deno.readTextFileSync(join(root, program));
  Deno.writeTextFileSync(join(dir, name), translate(code));
}
