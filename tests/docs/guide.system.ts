/** Follows the pages that use the guide's node: runs their commands, applies their changes, and compares the output. */
import { assert, assertEquals } from "@std/assert";
import { cpSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { patternOf } from "../support/documented.ts";
import { byForm, isFull } from "../support/form.ts";
import { readFromRoot, root } from "../support/root.ts";
import { Project } from "../support/source_project.ts";

const GUIDE = readFromRoot("docs/guide.md");
const BLOCKS = /^```(console|diff)\n([^]*?)\n```$/gm;
/** The start of a suggested command, if Gyre runs from its source. */
const UNINSTALLED = /(?<=: )(npx -y )?deno\S* run -A .*?main\.ts\S*/g;

/** Hides the width of columns, and the figures that depend on the machine or on Go's version. Line numbers stay. */
function steady(command: string, text: string) {
  const figures = /^(sim|leaks) /.test(command)
    ? /(?<![:\d])\d[\d,]*/g
    : /\d+\.\d+(?= s)/g;
  // A timeline has a time only where it changes.
  return text.trimEnd().replace(/[\d.]+ s(?= +\S+ → )/g, "")
    .replace(UNINSTALLED, "gyre").replace(/ +/g, " ").replace(figures, "N");
}

/** In the short form, a search of a correct node tries fewer seeds. */
function shortened(command: string): string {
  return command.replace("--seeds 100", `--seeds ${byForm(10, 100)}`);
}

function applyDiff(project: Project, lines: string[]) {
  const without = (sign: string) =>
    lines.filter((line) => !line.startsWith(sign)).map((line) => line.slice(1))
      .join("\n");
  const file = ["main.go", "node.go"].find((name) =>
    project.read(name).includes(without("+"))
  );
  assert(file, `no file has these lines:\n${without("+")}`);
  project.write({
    [file]: project.read(file).replace(without("+"), without("-")),
  });
}

/** Returns the exit codes of the commands. */
async function follow(text: string, env: Record<string, string> = {}) {
  using project = new Project({});
  // `deno task verify first-steps` checks the installation.
  const [, example] = /^cp -r (\S+)/m.exec(GUIDE)!;
  cpSync(fileURLToPath(new URL(example!, root)), project.folder, {
    recursive: true,
  });
  const codes = [];
  for (const [, kind, block] of text.matchAll(BLOCKS)) {
    const lines = block!.split("\n");
    if (kind === "diff") {
      applyDiff(project, lines);
      continue;
    }
    const command = lines.shift()!.replace("$ gyre ", "");
    const { code, stdout, stderr } = await project.gyre(
      shortened(command),
      env,
    );
    const shown = patternOf(steady(command, lines.join("\n")));
    assert(
      shown.test(`${steady(command, stdout)}\n`),
      `The page shows:\n${block}\nGyre printed:\n${stdout}${stderr}`,
    );
    codes.push(code);
  }
  return codes;
}

const GUIDE_CODES = [0, 1, 0, 0, 1, 0, 1, 0];

Deno.test("the guide's commands print what it shows", async () => {
  assertEquals(await follow(GUIDE), GUIDE_CODES);
});

Deno.test("they do so with WebAssembly too, as on macOS and Windows", {
  ignore: !isFull,
}, async () => {
  assertEquals(await follow(GUIDE, { GYRE_NATIVE: "off" }), GUIDE_CODES);
});

Deno.test("the README shows a real failure", async () => {
  assertEquals(await follow(readFromRoot("README.md")), [1]);
});

/** The exit codes on each page. "debugging" uses the run that "gyre-sim" has stored. */
const PAGES = {
  "gyre-test": [0, 1, 1],
  "virtual-time": [0],
  "failures": [1, 1, 1],
  "gyre-sim": [1],
  "debugging": [0, 0],
  "gyre-leaks": [1],
};

Deno.test(
  "the other guides show real output",
  { ignore: !isFull },
  async () => {
    const pages = Object.keys(PAGES).map((name) =>
      readFromRoot(`docs/solutions/${name}.md`)
    );
    assertEquals(await follow(pages.join("\n")), Object.values(PAGES).flat());
  },
);
