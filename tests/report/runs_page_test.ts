/** The list of `gyre serve`. */
import { assertEquals } from "@std/assert";
import { runsPage } from "../../lib/report/pages/runs_page.ts";
import { testOn } from "./test_on.ts";

Deno.test("the list names the program, the kind of run and the challenge", () => {
  const { summary } = testOn(["-w", "echo"], [{
    f: "echo",
    value: 1,
    result: 1,
  }]);
  const cells = (command: string) => {
    const results = { ...summary, command, text: [] };
    const html = runsPage([{
      workload: "echo",
      time: "20260101T000000Z",
      results,
    }]);
    return [...html.matchAll(/<td(?: \w+="[^"]*")*>(.*?)<\/td>/g)].slice(1, 4)
      .map((
        [, text],
      ) => text);
  };
  assertEquals(
    [
      "gyre test -w echo --bin ./a -- --bin b --virtual-time",
      `gyre test 1 '--bin=./it'"'"'s <b>' --virtual-time`,
      "deno run -A /gyre/main.ts sim 1 --bin ./a --seed 3",
      "deno task sim --node a.ts --node b.ts",
      "gyre sim --seed 3",
    ].map(cells),
    [
      ["./a", "test", "echo"],
      ["./it's &lt;b>", "test, virtual time", "1 echo"],
      ["./a", "sim", "1 echo"],
      ["b.ts", "sim", "echo"],
      ["Gyre's own nodes", "sim", "echo"],
    ],
  );
});
