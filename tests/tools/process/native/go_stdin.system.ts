/** Go programs get a non-blocking stdin only if they can't notice it. */
import { assert, assertEquals } from "@std/assert";
import { readFileSync } from "node:fs";
import { canPollInput } from "../../../../lib/tools/languages/go/stdin.ts";
import { Elf } from "../../../../lib/tools/languages/shared/elf.ts";
import { byForm } from "../../../support/form.ts";
import { withGoBuild } from "./go_build.ts";
import { stopsPerMessage } from "./stops.ts";
import { transcriptOf } from "../../../support/process/transcript.ts";

/** The second line doesn't fit into the pipe. */
const LINES = ["first", "x".repeat(10_000), "last"];
const GAP_MS = 500;

function withReader(
  name: string,
  flags: string[],
  use: (bin: string) => unknown,
) {
  return withGoBuild(
    ["programs/stdin", ...flags, "main.go", `${name}.go`],
    use,
  );
}

/** Checks that a program copies its input. Returns the time of each line of its output. */
async function assertCopies(command: string[]) {
  const { lines, timesUs, log, unsupported } = await transcriptOf(command, {
    async play(process, time) {
      for (const line of LINES) {
        await time.sleep(GAP_MS);
        process.send(line);
      }
      process.endInput();
    },
  });
  assertEquals([unsupported, log], [undefined, []]);
  assertEquals(lines, [...LINES, "end"]);
  return timesUs;
}

const POLLING = ["plain", "fd", "spinning"];
const BLOCKING = [
  "syscall",
  "variable",
  "value",
  "raw",
  "blocking",
  "second_file",
  "deadline",
  "child",
  "cgo",
  "yielding",
];
const BUILDS = [
  [],
  ["-ldflags=-s -w"],
  ["-race"],
  ["-buildmode=pie"],
  ["-gcflags=all=-N -l"],
];

for (const flags of byForm([[]], BUILDS)) {
  for (const name of [...POLLING, ...BLOCKING]) {
    Deno.test(`Go's stdin: ${[name, ...flags].join(" ")}`, () =>
      withReader(name, flags, async (bin) => {
        assertEquals(await assertCopies([bin]), await assertCopies([bin]));
        assertEquals(
          canPollInput(new Elf(readFileSync(bin))),
          POLLING.includes(name),
        );
      }));
  }
}

Deno.test("Go's stdin: a wrapper can read it after a Go program", () =>
  withGoBuild(
    ["programs/stdin", "main.go", "plain.go"],
    (bin) =>
      assertCopies([
        "/bin/sh",
        "-c",
        'exec 3<&0; "$0" <&3 & sleep 0.1; kill $!; cat; echo end',
        bin,
      ]),
  ));

Deno.test("Go's stdin: it blocks for old versions of Go, and if names are obfuscated", () =>
  withReader("plain", [], (bin) => {
    const edits = [
      [/go1\.\d\d/g, "go1.20"],
      [/syscall\.read/g, "abcdefg.read"],
    ] as const;
    for (const [from, to] of edits) {
      const bytes = readFileSync(bin);
      bytes.write(bytes.toString("latin1").replace(from, to), "latin1");
      assert(!canPollInput(new Elf(bytes)), to);
    }
  }));

Deno.test("Go's stdin: function values are found in Go 1.27's section, and it blocks if they are elsewhere", async () => {
  for (const name of ["plain", "variable", "value"]) {
    await withReader(name, [], (bin) => {
      const elf = new Elf(readFileSync(bin));
      const values = elf.section(".go.func") ?? elf.section(".rodata")!;
      values.name = ".go.func";
      assertEquals(canPollInput(elf), name === "plain", name);
      values.name = ".unknown";
      assert(!canPollInput(elf), name);
    });
  }
});

Deno.test("Go's stdin: a 3d with tickers needs few stops for each message", () =>
  withGoBuild(["../../../../bench/peers/ticker", "main.go"], async (bin) => {
    const stops = await stopsPerMessage(bin, ["3d", "--time-limit", "3"]);
    assert(stops > 1 && stops < 3.5, `${stops} stops`);
  }));
