/** Eight correct solutions in the styles of learners, and their mutants. */
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { outcome } from "../../support/outcome.ts";
import { succeed } from "../../support/succeed.ts";

export interface Solution {
  /** The challenge and the language, such as "5b-go". */
  name: string;
  challenge: string;
  /** The options of `gyre test` that shorten the challenge. */
  options: string[];
  language: Language;
  path: string;
}

export interface Mutant {
  /** A unique name for its folder, such as "5b-go-42-2" for the second mutant of line 42. */
  name: string;
  solution: Solution;
  line: number;
  /** The old and the new code, with an arrow between them. */
  change: string;
  source: string;
}

interface Language {
  /** The name of the solution's file in a project. */
  file: string;
  /** Returns the mutants of a file as JSON. */
  mutate(path: string): Promise<string>;
  /** Writes a solution and its node library into a folder. */
  writeProject(folder: string, source: string): void;
  compiles(folder: string): Promise<boolean>;
}

const SYSTEM_PYTHON = "/usr/bin/python3";
const GO_LIBRARY = "github.com/jepsen-io/maelstrom/demo/go";

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
/** The system's Python starts faster in virtual time than a version manager's. */
const python = existsSync(SYSTEM_PYTHON)
  ? SYSTEM_PYTHON
  : (await succeed(["python3", "-c", "import sys; print(sys.executable)"]))
    .trim();

const PYTHON: Language = {
  file: "main.py",
  mutate: (path) =>
    succeed([python, pathOf("../exercise/mutate.py"), path, "--more"]),
  writeProject(folder, source) {
    // The first line is the docstring, so the others keep their numbers.
    const script = source.replace(/.*/, `#!${python}`);
    Deno.writeTextFileSync(join(folder, this.file), script, { mode: 0o755 });
    if (source.includes("from node import")) {
      cpSync(pathOf("python/node.py"), join(folder, "node.py"));
    }
  },
  compiles: () => Promise.resolve(true),
};

const GO: Language = {
  file: "main.go",
  mutate: (path) =>
    succeed(
      ["go", "run", "./mutate"],
      pathOf("go"),
      Deno.readTextFileSync(path),
    ),
  writeProject(folder, source) {
    const write = (name: string, text: string) =>
      Deno.writeTextFileSync(join(folder, name), text);
    // Gyre treats a vendored module like a downloaded one.
    cpSync(pathOf("go/maelstrom"), join(folder, "vendor", GO_LIBRARY), {
      recursive: true,
    });
    write(
      "vendor/modules.txt",
      `# ${GO_LIBRARY} v0.0.0\n## explicit; go 1.27\n${GO_LIBRARY}\n`,
    );
    write(
      "go.mod",
      `module solution\n\ngo 1.27\n\nrequire ${GO_LIBRARY} v0.0.0\n`,
    );
    write(this.file, source);
  },
  async compiles(cwd) {
    // This command doesn't link, and Gyre's build reuses its results.
    const { code, stderr } = await outcome([
      "go",
      "list",
      "-export",
      "-buildvcs=false",
    ], { cwd });
    if (code !== 0 && !stderr.includes(`${this.file}:`)) {
      throw new Error(`go list failed in ${cwd}: ${stderr}`);
    }
    return code === 0;
  },
};

const CHALLENGES = [
  ["3c", "broadcast", "--time-limit 4 --nemesis-interval 1"],
  ["4", "counter", "--time-limit 3 --rate 20 --nemesis-interval 1"],
  ["5b", "log", "--time-limit 1 --rate 100 --latency 5"],
  ["6c", "transactions", "--time-limit 2 --rate 100 --nemesis-interval 1"],
] as const;

export const SOLUTIONS: readonly Solution[] = CHALLENGES.flatMap(
  ([challenge, program, options]) => {
    const solution = (suffix: string, language: Language, file: string) => ({
      name: `${challenge}-${suffix}`,
      challenge,
      options: options.split(" "),
      language,
      path: pathOf(file),
    });
    return [
      solution("python", PYTHON, `python/${program}.py`),
      solution("go", GO, `go/${program}/main.go`),
    ];
  },
);

/** Returns all distinct mutants, including those that pass or don't compile. */
export async function mutantsOf(solution: Solution): Promise<Mutant[]> {
  const found = JSON.parse(await solution.language.mutate(solution.path));
  const mutants: Mutant[] = [];
  for (const { line, change, source } of found) {
    const siblings = mutants.filter((other) => other.line === line);
    if (siblings.some((other) => other.source === source)) continue;
    const name = `${solution.name}-${line}-${siblings.length + 1}`;
    mutants.push({ name, solution, line, change, source });
  }
  return mutants;
}
