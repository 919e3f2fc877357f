/** The programs of the table. Each solves challenge 3c. */
import { execFileSync } from "node:child_process";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { orElse } from "../../lib/util/or_else.ts";
import type { Command } from "./floor.ts";

/**
 * A program, and a way to install it. A word of a command is a path if the program's
 * folder has such a file. Otherwise, its first word is looked up on the PATH.
 */
export interface Row {
  /** The folder of the source. The benchmark works in a copy. */
  folder: string;
  /** The parts of the folder to copy. The default is all of it. */
  files?: string[];
  /** The tools without which the row is skipped. */
  needs?: string[];
  /** A shell command that builds the executables of the following commands. */
  build?: string;
  /** The value of `--bin`, and the program's arguments. */
  program: Command;
  /** The command that starts a node without Gyre. The default is `program`. */
  floor?: Command;
  /** Replaces `floor` in a search, for which Gyre builds Go with the race detector. */
  searchFloor?: Command;
  /** A folder that comes first on Gyre's PATH. */
  path?: string;
  /** The replacement that makes the program fail. Two columns need it. */
  fault?: { file: string; replace: string; with: string };
  /** The number of seeds from which the time per seed is taken, if not the usual one. */
  seeds?: number;
}

const pathOf = (name: string): string =>
  fileURLToPath(new URL(name, import.meta.url));

/** Returns the line that a command prints, or a name that no tool has. */
function ask(program: string, ...args: string[]): string {
  return orElse(
    () => execFileSync(program, args, { encoding: "utf8" }).trim(),
    program,
  );
}

const SPREAD = pathOf("../peers/spread");
const FIXTURES = pathOf("../../tests/fixtures");
/** The interpreter itself, even if `python3` is a shim. */
const PYTHON = ask("python3", "-c", "import sys; print(sys.executable)");

const GO = {
  folder: SPREAD,
  needs: ["go"],
  build: "go build -o node spread.go",
  fault: { file: "spread.go", replace: "seen[v] = true", with: "_ = v" },
} satisfies Partial<Row>;

const RUST = {
  folder: FIXTURES,
  files: ["leaks/rust", "bugs/rust/json.rs"],
  needs: ["rustc"],
  build: "rustc --edition=2024 -O -o node leaks/rust/main.rs",
  fault: {
    file: "leaks/rust/main.rs",
    replace: '"message": value',
    with: '"value": value',
  },
} satisfies Partial<Row>;

const PLAIN_PYTHON = {
  folder: SPREAD,
  needs: ["python3"],
  program: ["spread.py"],
  floor: [PYTHON, "spread.py"],
  path: dirname(PYTHON),
  fault: {
    file: "spread.py",
    replace: 'seen.update(body["values"])',
    with: "pass",
  },
  seeds: 10,
} satisfies Row;

const JAVASCRIPT = {
  folder: SPREAD,
  fault: { file: "spread.mjs", replace: "seen.add(v);", with: "void v;" },
  seeds: 10,
} satisfies Partial<Row>;

const OWN_ROWS: Record<string, Row> = {
  "go": {
    ...GO,
    needs: ["go", "cc"],
    build: `${GO.build} && go build -race -o race spread.go`,
    program: ["spread.go"],
    floor: ["node"],
    searchFloor: ["race"],
  },
  "go-binary": { ...GO, program: ["node"] },
  "rust": {
    ...RUST,
    program: ["leaks/rust/main.rs", "fixed"],
    floor: ["node", "fixed"],
  },
  "rust-binary": { ...RUST, program: ["node", "fixed"] },
  "rust-40mb": {
    ...RUST,
    needs: ["rustc", "objcopy"],
    build: `${RUST.build} && head -c 40M /dev/urandom > padding && ` +
      "objcopy --add-section .debug_padding=padding node",
    program: ["node", "fixed"],
  },
  "python": PLAIN_PYTHON,
  "python-shim": {
    ...PLAIN_PYTHON,
    needs: ["pyenv"],
    path: `${ask("pyenv", "root")}/shims`,
  },
  "python-asyncio": {
    ...PLAIN_PYTHON,
    folder: `${FIXTURES}/leaks/python`,
    program: ["tasks.py", "fixed"],
    floor: [PYTHON, "tasks.py", "fixed"],
    fault: {
      file: "tasks.py",
      replace: '"message": value',
      with: '"value": value',
    },
  },
  "node": {
    ...JAVASCRIPT,
    needs: ["node"],
    program: ["spread.mjs"],
    floor: ["node", "spread.mjs"],
  },
  "deno": { ...JAVASCRIPT, program: [Deno.execPath(), "run", "spread.mjs"] },
  "java": {
    folder: `${FIXTURES}/leaks/java`,
    needs: ["java", "javac", "jar"],
    build:
      "javac -d classes Main.java && jar -c -f node.jar -e Main -C classes .",
    program: ["java", "-jar", "node.jar", "fixed"],
    fault: {
      file: "Main.java",
      replace: '\\"message\\":" + value',
      with: '\\"value\\":" + value',
    },
    seeds: 2,
  },
};

/** Reads a JSON file of rows by name, whose folders are relative to the file. */
function readRows(file: string): Record<string, Row> {
  const rows: Record<string, Row> = JSON.parse(Deno.readTextFileSync(file));
  for (const row of Object.values(rows)) {
    row.folder = resolve(dirname(file), row.folder);
  }
  return rows;
}

/** Returns the rows by name: ours, and those of a file. */
export function listRows(file: string | undefined): Record<string, Row> {
  return { ...OWN_ROWS, ...file === undefined ? {} : readRows(file) };
}
