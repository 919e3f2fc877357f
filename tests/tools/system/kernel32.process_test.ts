/** The binding of Windows' functions, with a fake in place of the library. */
import { assertEquals } from "@std/assert";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";

type Module = typeof import("../../../lib/tools/system/kernel32.ts");

/** Loads the library twice, in a copy of the module that has no cached result. */
async function loadTwice(state: Deno.PermissionState) {
  const url = import.meta.resolve("../../../lib/tools/system/kernel32.ts");
  const { loadKernel32 }: Module = await import(`${url}?${state}`);
  const queries: unknown[] = [];
  using _permissions = replaced(Deno.permissions, {
    querySync: (query) => (queries.push(query), { state } as never),
  });
  using _library = replaced(Deno, {
    dlopen(library, symbols) {
      const { name, result, parameters } =
        symbols["call"] as Deno.ForeignFunction;
      const call = `${library}: ${result} ${name}(${parameters.join(", ")})`;
      return { symbols: { call } } as never;
    },
  });
  loadKernel32();
  return { api: loadKernel32(), queries };
}

test("the functions of kernel32 are bound once, with the types that Windows declares", async () => {
  const { api, queries } = await loadTwice("granted");
  assertEquals(queries, [{ name: "ffi" }]);
  assertEquals(
    Object.values<unknown>(api!),
    [
      "usize CreateJobObjectW(buffer, buffer)",
      "i32 SetInformationJobObject(usize, i32, buffer, u32)",
      "i32 QueryInformationJobObject(usize, i32, buffer, u32, buffer)",
      "i32 AssignProcessToJobObject(usize, usize)",
      "i32 TerminateJobObject(usize, u32)",
      "usize OpenProcess(u32, i32, u32)",
      "i32 QueryFullProcessImageNameW(usize, u32, buffer, buffer)",
      "i32 CloseHandle(usize)",
    ].map((declaration) => `kernel32.dll: ${declaration}`),
  );
});

test("without the permission for native code, kernel32 is missing", async () => {
  assertEquals(await loadTwice("prompt"), {
    api: undefined,
    queries: [{ name: "ffi" }],
  });
});
