/** `Random` against the library pure-rand: seeds in links and reports must keep their meaning. */
import { assertEquals } from "@std/assert";
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plusFromState } from "pure-rand/generator/xoroshiro128plus";
import { Random } from "../../lib/util/random.ts";

/** 32 bits of a text: FNV-1a, finished as in MurmurHash3. */
function hash(text: string): number {
  let bits = 0x811c9dc5;
  for (const character of text) {
    bits = Math.imul(bits ^ character.charCodeAt(0), 0x01000193);
  }
  bits = Math.imul(bits ^ bits >>> 16, 0x85ebca6b);
  bits = Math.imul(bits ^ bits >>> 13, 0xc2b2ae35);
  return bits ^ bits >>> 16;
}

Deno.test("Random gives the numbers of pure-rand's xoroshiro128+", () => {
  const sizes = [2, 3, 6, 1000, 2 ** 31, 2 ** 31 + 1, 3 * 2 ** 30, 2 ** 32];
  for (let seed = 0; seed < 100; seed++) {
    const random = new Random(seed, "test");
    const expected = xoroshiro128plusFromState(
      [1, 2, 3, 4].map((word) => hash(`${seed} test ${word}`)),
    );
    for (let i = 0; i < 100; i++) {
      for (const size of sizes) {
        assertEquals(random.int(size), uniformInt(expected, 0, size - 1));
      }
      assertEquals(random.fraction(), (expected.next() >>> 0) / 2 ** 32);
    }
  }
});
