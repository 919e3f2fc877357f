/** The coverage map of a made-up program. */
import { assertEquals, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { deflateSync } from "node:zlib";
import { readCoverageMap } from "../../../../lib/tools/languages/rust/coverage_map.ts";
import { elfWith, ints, longs } from "../../../support/languages/fakes.ts";

const [COUNTERS_AT, PROFILES_AT] = [0x2000, 0x1000];
const PATHS = Buffer.from("\x02/p\x04a.rs");
const counter = (index: number) => 4 * index + 1;
const difference = (index: number) => 4 * index + 2;
const sum = (index: number) => 4 * index + 3;

function padded(...parts: Buffer[]): Buffer {
  const bytes = Buffer.concat(parts);
  return Buffer.concat([bytes], Math.ceil(bytes.length / 8) * 8);
}

/** Reads a map of two equal functions. The first has its counters from position 5 on, and the second has none. */
function read(lastTerm: number, { version = 6, isCompressed = true } = {}) {
  const compressed = deflateSync(PATHS);
  const files = Buffer.concat(
    isCompressed
      ? [Buffer.of(2, PATHS.length, compressed.length), compressed]
      : [Buffer.of(2, PATHS.length, 0), PATHS],
  );
  const mapping = Buffer.from([
    [1, 1],
    [2, counter(0), counter(1), difference(0), counter(1)],
    [2, difference(0), 130, 1, 4, 1, 9],
    [lastTerm, 2, 8, 0, 9],
  ].flat());
  const record = (name: number) =>
    padded(
      longs(name),
      ints(mapping.length),
      longs(77),
      createHash("md5").update(files).digest().subarray(0, 8),
      mapping,
    );
  return readCoverageMap(elfWith(
    ["__llvm_covmap", 0, padded(ints(0, files.length, 0, version), files)],
    ["__llvm_covfun", 0, Buffer.concat([record(11), record(12)])],
    ["__llvm_prf_cnts", COUNTERS_AT, Buffer.of()],
    ["__llvm_prf_data", PROFILES_AT, longs(0, 11, 77, 0x1000 + 4 * 8)],
  ));
}

Deno.test("Rust's coverage map: a region has its place, and the counters that give its count", () => {
  for (const isCompressed of [true, false]) {
    const [used, unused] = read(sum(1), { isCompressed });
    const formula = new Map([[5, 1], [6, -1]]);
    assertEquals(used, {
      file: resolve("/p/a.rs"),
      regions: [
        { line: 130, column: 4, lastLine: 131, formula },
        { line: 132, column: 8, lastLine: 132, formula: new Map([[5, 1]]) },
      ],
    });
    assertEquals(unused!.regions.map(({ formula }) => formula.size), [0, 0]);
  }
});

Deno.test("Rust's coverage map: an unknown version or kind of region is refused", () => {
  assertThrows(() => read(0, { version: 7 }), RangeError);
  assertThrows(() => read(32), RangeError);
  assertThrows(() => readCoverageMap(elfWith()), RangeError);
});
