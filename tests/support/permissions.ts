/** Lets every test file load in `deno test tests`, which grants no permissions. */

const NEEDED: readonly Deno.PermissionDescriptor[] = [
  { name: "run" },
  { name: "read" },
  { name: "write" },
  { name: "env" },
  { name: "net", host: "127.0.0.1" },
  { name: "sys", kind: "hostname" },
];

function isGranted(permission: Deno.PermissionDescriptor): boolean {
  return Deno.permissions.querySync(permission).state === "granted";
}

/** Whether this run has the permissions of `deno task test`. */
export const hasPermissions: boolean = NEEDED.every(isGranted);

function skip(test: string | { name: string }): void {
  const name = typeof test === "string" ? test : test.name;
  Deno.test.ignore(`${name} (needs permissions)`, () => {});
}

/** Registers a test that needs files, processes or the network. Without permissions, it is skipped. */
export const test: typeof Deno.test = hasPermissions
  ? Deno.test
  : skip as unknown as typeof Deno.test;

/** Returns an environment variable; `undefined` without the permission to read it. */
export function variable(name: string): string | undefined {
  return isGranted({ name: "env", variable: name })
    ? Deno.env.get(name)
    : undefined;
}

/** Creates a folder that is removed after the last test. Without permissions, no test uses it. */
export function temporaryFolder(prefix = "gyre-"): string {
  if (!hasPermissions) return "";
  const folder = Deno.realPathSync(Deno.makeTempDirSync({ prefix }));
  addEventListener("unload", () => {
    Deno.removeSync(folder, { recursive: true });
  });
  return folder;
}
