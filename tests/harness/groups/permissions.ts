/** The permissions of `deno task test`, as options of Deno. */
export const TEST_PERMISSIONS: readonly string[] = [
  "--allow-run",
  "--allow-read",
  "--allow-write",
  "--allow-env",
  "--allow-net=127.0.0.1",
  "--allow-sys=homedir,hostname,uid",
];
