/** The report that the log of Rust's observer becomes. A script takes the place of addr2line. */
import { assertEquals, assertRejects } from "@std/assert";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import { observer } from "../../../../lib/tools/languages/rust/observer.ts";
import {
  folderWith,
  ints,
  posixTest,
  withVariables,
} from "../../../support/languages/fakes.ts";

const [WRITE, COUNTERS, EXIT] = [1, 5, 7];

function record(kind: number, addresses: number[], data: string) {
  const header = ints(kind, addresses.length, data.length, ...addresses);
  return Buffer.concat([header, Buffer.from(data)]);
}

function setUp(script: string, ...records: Buffer[]) {
  const folder = folderWith({
    addr2line: `#!/bin/sh\necho "$@" >> "$0.calls"\n${script}`,
    node: "",
    "n0.log": Buffer.concat(records),
  });
  const program = { bin: join(folder, "node"), args: [], source: undefined };
  return {
    ...withVariables({ PATH: folder }),
    translate: async () =>
      await observer.translate!({}, join(folder, "n0"), program),
    calls: () =>
      Deno.readTextFileSync(join(folder, "addr2line.calls"))
        .replaceAll(folder, ""),
  };
}

const FRAME = "printf '0x1f\\nnode::main\\n/src/main.rs:3\\n'";

posixTest(
  "Rust: each address is looked up once for all nodes of a program",
  async () => {
    using tools = setUp(FRAME, record(WRITE, [31, 31], "a\n"));
    await tools.translate();
    const { stacks, ...report } = await tools.translate();
    assertEquals(
      tools.calls(),
      "--addresses --functions --inlines --demangle -e /node 1f\n",
    );
    assertEquals(
      [stacks[0]?.[0]?.line, report],
      [3, {
        runtime: "Rust",
        builtMs: 1_000_000,
        writes: [[0, "a\n"]],
        waiting: [],
        running: undefined,
        counts: undefined,
        exit: undefined,
      }],
    );
  },
);

posixTest(
  "Rust: a missing tool is named with the package that has it",
  async () => {
    using tools = setUp("exit 1", record(WRITE, [31], "a\n"));
    await assertRejects(tools.translate, Error, "install binutils");
  },
);

posixTest(
  "Rust: an exit has its stack, and a program without a coverage map has no counts",
  async () => {
    using tools = setUp(
      FRAME,
      record(EXIT, [31], ""),
      record(COUNTERS, [], ""),
    );
    const { exit, counts } = await tools.translate();
    assertEquals([exit?.[0]?.line, counts], [3, undefined]);
  },
);
