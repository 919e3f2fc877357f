/**
 * `deno task test`: runs the named files and folders, or else all groups. A folder or
 * a filter includes the slow tests. Other arguments go to `deno test`.
 */
import { existsSync, statSync } from "node:fs";
import { filesLike } from "../../support/files.ts";
import { GROUPS } from "./load.ts";

const PERMISSIONS = [
  "run",
  "read",
  "write",
  "env",
  "net=127.0.0.1",
  "sys=homedir",
];

const isPath = (arg: string, at: number) =>
  Deno.args[at - 1] !== "--filter" && existsSync(arg);
const groups = [...Object.keys(GROUPS), "examples"].map((name) =>
  `tests/harness/groups/${name}.ts`
);

const paths = Deno.args.filter(isPath);
const hasFilter = Deno.args.some((arg) => arg.startsWith("--filter"));

/** Deno doesn't find these files by their names. */
function slowTestsIn(path: string): string[] {
  return statSync(path).isDirectory()
    ? filesLike(/\.slow\.ts$/, `${path}/`)
    : [];
}

const { code } = await new Deno.Command(Deno.execPath(), {
  args: [
    ...["test", "--no-check", "--parallel"],
    ...PERMISSIONS.map((name) => `--allow-${name}`),
    ...paths.length > 0
      ? ["--doc", ...paths.flatMap(slowTestsIn)]
      : [...groups, ...hasFilter ? slowTestsIn("tests") : []],
    ...Deno.args,
  ],
  // Many tests wait for processes, so all groups run at once.
  env: { DENO_JOBS: Deno.env.get("DENO_JOBS") ?? String(groups.length) },
}).spawn().status;
Deno.exit(code);
