/** Follows docs/guide.md: runs its commands, applies its changes, and compares the output. */
import { assert, assertEquals } from "@std/assert";
import { cpSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { isFull } from "../support/form.ts";
import { root } from "../support/root.ts";
import { Project } from "../support/source_project.ts";

const GUIDE = Deno.readTextFileSync(new URL("docs/guide.md", root));
const BLOCKS = /^```(console|diff)\n([^]*?)\n```$/gm;

/** Hides the width of columns, and the figures that depend on the machine or on Go's version. Line numbers stay. */
function steady(command: string, text: string) {
  const figures = /^(sim|leaks) /.test(command)
    ? /(?<![:\d])\d[\d,]*/g
    : /\d+\.\d+(?= s)/g;
  // A timeline has a time only where it changes.
  return text.trimEnd().replace(/[\d.]+ s(?= +\S+ → )/g, "")
    .replace(/ +/g, " ").replace(figures, "N");
}

/** In the guide, "…" stands for the rest of a line, or alone for any number of lines. */
function patternOf(shown: string) {
  const lines = shown.split("\n").map((line) =>
    line === "…"
      ? "(.*\n)*"
      : `${line.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&").replace("…", ".*")}\n`
  );
  return RegExp(`^${lines.join("")}$`);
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

async function follow(env: Record<string, string>) {
  using project = new Project({});
  // `deno task verify smoke` checks the installation.
  const [, example] = /^cp -r (\S+)/m.exec(GUIDE)!;
  cpSync(fileURLToPath(new URL(example!, root)), project.folder, {
    recursive: true,
  });
  const codes = [];
  for (const [, kind, block] of GUIDE.matchAll(BLOCKS)) {
    const lines = block!.split("\n");
    if (kind === "diff") {
      applyDiff(project, lines);
      continue;
    }
    const command = lines.shift()!.replace("$ gyre ", "");
    const { code, stdout, stderr } = await project.gyre(command, env);
    const shown = patternOf(steady(command, lines.join("\n")));
    assert(
      shown.test(`${steady(command, stdout)}\n`),
      `The guide shows:\n${block}\nGyre printed:\n${stdout}${stderr}`,
    );
    codes.push(code);
  }
  assertEquals(codes, [0, 1, 0, 0, 1, 0, 1, 0]);
}

Deno.test("the guide's commands print what it shows", () => follow({}));

Deno.test("they do so with WebAssembly too, as on macOS and Windows", {
  ignore: !isFull,
}, () => follow({ GYRE_NATIVE: "off" }));
