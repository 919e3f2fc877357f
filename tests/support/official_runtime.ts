/** Whether `deno compile` can get its runtime. On a closed network, tests use the one from npm. */
export async function hasOfficialRuntime(): Promise<boolean> {
  if (Deno.env.has("DENORT_BIN")) return true;
  try {
    const url = "https://dl.deno.land/release-latest.txt";
    const response = await fetch(url, { signal: AbortSignal.timeout(10_000) });
    await response.body?.cancel();
    return response.ok;
  } catch {
    return false;
  }
}

/** Returns the options of `deno task compile` that work on this machine. */
export async function compileOptions(): Promise<string[]> {
  return await hasOfficialRuntime() ? [] : ["--runtime=npm"];
}
