import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { LogFile } from "../../lib/process/log_file.ts";
import { temporaryFolder, test } from "../support/permissions.ts";

const encode = (text: string) => new TextEncoder().encode(text);

test("a batched log keeps all bytes in order", () => {
  const path = join(temporaryFolder(), "n0.log");
  const file = new LogFile(path, true);
  const parts = [1, 40_000, 40_000, 5, 200_000, 3].map((length, i) =>
    `${i}`.repeat(length)
  );
  for (const part of parts) file.write(encode(part));
  file.close();
  assertEquals(Deno.readTextFileSync(path), parts.join(""));
});

test("a batch reaches the file while the program still runs", async () => {
  const path = join(temporaryFolder(), "n0.log");
  const file = new LogFile(path, true);
  file.write(encode("a"));
  assertEquals(Deno.readTextFileSync(path), "");
  while (Deno.readTextFileSync(path) === "") await setImmediate();
  assertEquals(Deno.readTextFileSync(path), "a");
  file.close();
});

test({
  name: "a batched log reports a full disk once",
  ignore: Deno.build.os !== "linux",
  fn() {
    const errors: Error[] = [];
    const file = new LogFile("/dev/full", true, (error) => errors.push(error));
    for (let i = 0; i < 5; i++) file.write(new Uint8Array(40_000));
    file.close();
    assertEquals(errors.length, 1);
  },
});
