import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { exitText } from "../../../lib/tools/process/machine.ts";
import { ProcessOutput } from "../../../lib/tools/process/output.ts";

function open() {
  const [lines, logged] = [[] as string[], [] as string[]];
  const output = new ProcessOutput({
    file: "",
    onLine: (line) => lines.push(line),
    onLog: (line) => logged.push(line),
    probe: { variables: (env) => env, takes: (line) => line === "probe" },
  });
  return { output, lines, logged };
}

Deno.test("output: the log has no empty lines and none of a probe, and the last lines need no line break", () => {
  const { output, lines, logged } = open();
  output.stdout(Buffer.from("a\r\nb"));
  output.stderr(Buffer.from("x\n\nprobe\ny"));
  assertEquals([lines, output.unfinished, output.log], [["a"], "b", ["x"]]);
  output.close();
  assertEquals(
    [lines, logged, output.unfinished],
    [["a", "b"], ["x", "y"], ""],
  );
});

Deno.test("output: memory holds the last 100 lines of the log, each cut at 10,000 characters", () => {
  const { output } = open();
  output.stderr(Buffer.from(`${"x\n".repeat(200)}${"y".repeat(10_001)}\n`));
  assertEquals([output.log.length, output.log.at(-1)?.length], [100, 10_000]);
});

Deno.test("output: once stdout is diverted, it goes to the log", () => {
  const { output, lines, logged } = open();
  output.divert();
  output.stdout(Buffer.from("stack\n"));
  assertEquals([lines, logged], [[], ["stack"]]);
});

Deno.test("an exit is described by its code or its signal", () => {
  assertEquals(exitText({ code: 2, signal: null }), "exited with code 2");
  assertEquals(exitText({ code: null, signal: "SIGSEGV" }), "got SIGSEGV");
});
