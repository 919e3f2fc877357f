import { assertEquals } from "@std/assert";
import { Pipe } from "../../../../lib/tools/process/wasi/pipe.ts";

Deno.test("wasi pipe: reads go on where they stopped, and an empty pipe has all its room again", () => {
  const pipe = new Pipe(new SharedArrayBuffer(8 + Pipe.BYTES), 8);
  pipe.write(Uint8Array.of(1, 2));
  assertEquals([...pipe.read(1)], [1]);
  pipe.write(Uint8Array.of(3));
  assertEquals([pipe.length, ...pipe.read()], [2, 2, 3]);
  assertEquals(pipe.write(new Uint8Array(65_537)).length, 1);
});
