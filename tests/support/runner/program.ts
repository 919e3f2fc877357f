/** Runs `gyre test` as a program. */
import { fileURLToPath } from "node:url";
import { root } from "../root.ts";
import { seed } from "../form.ts";

const MAIN = fileURLToPath(new URL("main.ts", root));
const VERDICTS = fileURLToPath(
  new URL("tests/fixtures/verdicts/main.ts", root),
);
const CONFIG = fileURLToPath(new URL("deno.json", root));
const NODES = fileURLToPath(new URL("tests/support/runner/nodes.ts", root));
const decoder = new TextDecoder();

/** The output and the exit code of a program. */
export interface Ended {
  code: number;
  stdout: string;
  stderr: string;
}

/**
 * Options that run one of the nodes in `nodes.ts`.
 *
 * @param name Its name.
 */
export function nodeArguments(name: string): string[] {
  return [
    "--bin",
    Deno.execPath(),
    "--",
    "run",
    "--no-check",
    "-A",
    NODES,
    name,
  ];
}

/**
 * Starts `gyre test` in a new temporary directory.
 *
 * @param args Its arguments.
 */
export function startGyreTest(args: readonly string[]) {
  const directory = Deno.makeTempDirSync({ prefix: "gyre-test-" });
  const deno = ["run", "--no-check", "-A", `--config=${CONFIG}`, MAIN];
  const seeded = args.includes("--seed") ? [] : ["--seed", `${seed}`];
  const child = new Deno.Command(Deno.execPath(), {
    args: [...deno, "test", ...seeded, ...args],
    cwd: directory,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const remove = () => Deno.removeSync(directory, { recursive: true });
  return { child, directory, remove };
}

/**
 * Runs `gyre test`.
 *
 * @param args Its arguments.
 * @param inspect Looks at its directory afterwards.
 */
export async function gyreTest(
  args: readonly string[],
  inspect: (directory: string) => void = () => {},
): Promise<Ended> {
  const { child, directory, remove } = startGyreTest(args);
  try {
    const { code, stdout, stderr } = await child.output();
    inspect(directory);
    return {
      code,
      stdout: decoder.decode(stdout),
      stderr: decoder.decode(stderr),
    };
  } finally {
    remove();
  }
}

/** Verdicts by exit code. */
const VERDICT: Readonly<Record<number, string>> = {
  0: "valid",
  1: "invalid",
  2: "none",
  255: "none",
};

/**
 * The verdict on a node of `tests/fixtures/verdicts/`.
 *
 * @param name Its name, such as "echo/extra-field".
 * @param options Maelstrom's options for it.
 */
export async function verdictOf(
  name: string,
  options: string,
): Promise<{ verdict: string; output: string }> {
  const [workload] = name.split("/") as [string];
  const node = [
    "run",
    "--no-check",
    "-A",
    `--config=${CONFIG}`,
    VERDICTS,
    name,
  ];
  const { code, stdout, stderr } = await gyreTest([
    ...["-w", workload, "--bin", Deno.execPath()],
    ...options.split(" "),
    "--",
    ...node,
  ]);
  return {
    verdict: VERDICT[code] ?? `exit code ${code}`,
    output: stdout + stderr,
  };
}
