import { assertEquals } from "@std/assert";
import {
  hideInSentence,
  hideVariables,
  readVariables,
} from "../../../../lib/tools/report/secrets/command_variables.ts";
import { quoted } from "../../../../lib/tools/util/shell.ts";

const commandOf = (line: string) => line.split(" ").map(quoted).join(" ");

Deno.test("only --env names a variable in a command, and a hidden value is none", () => {
  const line =
    "gyre test A=1 --env B=2 --env=C=3=4 --env D=[hidden] --env -- --env E=5";
  assertEquals(readVariables(commandOf(line)), [{ B: "2" }, { C: "3=4" }]);
});

Deno.test("hiding a command's variables changes no other word, and no public value", () => {
  const withValue = (value: string) =>
    commandOf(
      `gyre test 1 --env N=${value} --env=M=${value} --env W=echo --bin N=1 -- --env N=1`,
    );
  assertEquals(hideVariables(withValue("1")), withValue("[hidden]"));
});

Deno.test("a sentence loses the values of the command at its end", () => {
  const sentence = (flags: string) =>
    `Maelstrom's challenges have only partitions: ${
      commandOf(`gyre sim ${flags} --seed 1`)
    }`;
  for (const flag of ["--env ", "--env="]) {
    assertEquals(
      hideInSentence(sentence(`${flag}A=it's ${flag}A=2`)),
      sentence(`${flag}A=[hidden] ${flag}A=[hidden]`),
    );
  }
});
