import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { assert, assertEquals } from "@std/assert";
import { LogFile, MAX_LOG_BYTES } from "../../../lib/tools/process/log_file.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";

const encode = (text: string) => new TextEncoder().encode(text);

test("a batched log keeps all bytes in order", () => {
  const path = join(temporaryFolder(), "n0.log");
  const file = new LogFile(path, { isBatched: true });
  const parts = [1, 40_000, 40_000, 5, 200_000, 3].map((length, i) =>
    `${i}`.repeat(length)
  );
  for (const part of parts) file.write(encode(part));
  file.close();
  assertEquals(Deno.readTextFileSync(path), parts.join(""));
});

test("a batch reaches the file while the program still runs", async () => {
  const path = join(temporaryFolder(), "n0.log");
  const file = new LogFile(path, { isBatched: true });
  file.write(encode("a"));
  assertEquals(Deno.readTextFileSync(path), "");
  while (Deno.readTextFileSync(path) === "") await setImmediate();
  assertEquals(Deno.readTextFileSync(path), "a");
  file.close();
});

test("each batch gets one timer of its own", () => {
  const timers: (() => void)[] = [];
  using _timers = replaced<object>(globalThis, {
    setTimeout: (fire: () => void) => timers.push(fire),
    clearTimeout() {},
  });
  const path = join(temporaryFolder(), "n0.log");
  const file = new LogFile(path, { isBatched: true });
  for (const batch of ["ab", "cd"]) {
    for (const letter of batch) file.write(encode(letter));
    assertEquals(timers.length, 1);
    timers.pop()!();
  }
  assertEquals(Deno.readTextFileSync(path), "abcd");
  file.close();
});

test({
  name: "a batched log reports a full disk once",
  ignore: Deno.build.os !== "linux",
  fn() {
    const errors: Error[] = [];
    const file = new LogFile("/dev/full", {
      isBatched: true,
      onError: (error) => errors.push(error),
    });
    for (let i = 0; i < 5; i++) file.write(new Uint8Array(40_000));
    file.close();
    assertEquals(errors.length, 1);
  },
});

test("a long log keeps its start and its end, and counts the rest across restarts", () => {
  const path = join(temporaryFolder(), "n0.log");
  const line = `${"é".repeat(500)}\n`;
  const chunk = encode(line.repeat(1000));
  let total = 0;
  for (const run of [1, 2, 3]) {
    const file = new LogFile(path, { isBatched: run === 2 });
    for (
      const bytes of [
        encode(`start ${run}\n`),
        ...Array(66).fill(chunk),
        encode("end\n"),
      ]
    ) {
      file.write(bytes);
      total += bytes.length;
    }
    file.close();
    const { size } = Deno.statSync(path);
    assert(run === 1 ? size === total : size <= MAX_LOG_BYTES);
  }
  const [start, count, end] = Deno.readTextFileSync(path).split(
    /\n\[Gyre cut (\d+) bytes .*\n/,
  );
  assertEquals(`${start}\n${end}`.replaceAll(line, ""), "start 1\nend\n");
  assertEquals(encode(start! + end).length + Number(count), total);
});

test("a cut leaves a short log alone, and a log that can't be opened is reported", () => {
  const path = join(temporaryFolder(), "n0.log");
  const errors: Error[] = [];
  for (const name of [path, join(path, "below a file")]) {
    const file = new LogFile(name, {
      isBatched: true,
      onError: (error) => errors.push(error),
    });
    file.write(Uint8Array.of(65, 10));
    file.cut();
    assertEquals(Deno.readTextFileSync(path), "A\n");
    file.close();
  }
  assertEquals(errors.length, 1);
});
