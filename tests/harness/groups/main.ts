/** `deno task test`: runs the named files and folders, or else all groups. Other arguments go to `deno test`. */
import { existsSync } from "node:fs";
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

const { code } = await new Deno.Command(Deno.execPath(), {
  args: [
    ...["test", "--no-check", "--parallel"],
    ...PERMISSIONS.map((name) => `--allow-${name}`),
    ...Deno.args.some(isPath) ? ["--doc"] : groups,
    ...Deno.args,
  ],
  // Many tests wait for processes, so all groups run at once.
  env: { DENO_JOBS: Deno.env.get("DENO_JOBS") ?? String(groups.length) },
}).spawn().status;
Deno.exit(code);
