import { assertEquals } from "@std/assert";
import { splitSource } from "../../../lib/tools/source/split_source.ts";

const TEXT = "a\r\nb\nc\rd\u2028e\u2029f\fg\u0085h";

Deno.test("lines end where their language ends them", () => {
  const files = [
    "a.go",
    "a.rs",
    "a.rb",
    "a.py",
    "a.java",
    "a.cpp",
    "a.js",
    "a.cjs",
    "a.cs",
  ];
  const counts = files.map((file) => [file, splitSource(file, TEXT)?.length]);
  assertEquals(Object.fromEntries(counts), {
    ...{ "a.go": 3, "a.rs": 3, "a.rb": 3, "a.py": 4, "a.java": 4, "a.cpp": 4 },
    ...{ "a.js": 6, "a.cjs": 6, "a.cs": 7 },
  });
});

Deno.test("TypeScript has no certain lines if it has a separator that compilers count differently", () => {
  assertEquals(splitSource("a.ts", "a\rb\nc"), ["a", "b", "c"]);
  assertEquals(splitSource("a.ts", TEXT), undefined);
});
