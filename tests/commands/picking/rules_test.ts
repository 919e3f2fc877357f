/** The rules that choose between a folder's files and between its commands, without a disk. */
import { assertEquals } from "@std/assert";
import {
  findMainProgram,
  findTopProgram,
  pickNamed,
} from "../../../lib/commands/picking/main_program.ts";
import { readPathClues } from "../../../lib/commands/picking/path_clues.ts";
import {
  listCandidateFiles,
  type Picked,
  pickProgram,
} from "../../../lib/commands/picking/pick_program.ts";
import {
  pickStated,
  type StatedCommand,
} from "../../../lib/commands/picking/stated/pick.ts";
import {
  adviceOn,
  noProgramError,
  unclearProgramError,
} from "../../../lib/commands/picking/words.ts";
import { withSaveCommand } from "../../../lib/commands/suggestions/save_command.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { errorMessage } from "../../../lib/util/describe_error.ts";
import { words } from "../helpers.ts";
import { checkTable, forAll } from "../../support/commands/check_table.ts";

/** Reads files such as "echo.py:script". A file is a program unless it has another kind. */
function filesOf(text: string) {
  const found = words(text).map((word) => {
    const [path = "", ...traits] = word.split(":");
    const kinds = ["script", "module", "foreign", "other"];
    return {
      path,
      kind: traits.find((trait) => kinds.includes(trait)) ?? "program",
      alias: traits.includes("built") ? path : undefined,
      isDeclared: traits.includes("declared"),
      isAtTop: traits.includes("top"),
      ignoresInput: traits.includes("deaf"),
    };
  });
  return listCandidateFiles(found as never, ".");
}

/** A star marks a program for all challenges, and a question mark undecided candidates. */
function shown({ program, candidates, isForAll, stated }: Picked): string {
  if (program === undefined) return `?${candidates}`;
  assertEquals(candidates[0], program);
  return [program, ...stated?.args ?? []].join(" ") + (isForAll ? "*" : "");
}

const pickedBy = (pick: typeof pickProgram) => (line: string) => {
  const [id = "", files = ""] = line.split(" from ");
  return shown(pick(id, filesOf(files)));
};

Deno.test("picking: source comes before builds, then modules, then other languages", () =>
  checkTable(pickedBy(pickProgram), {
    "1 from echo.py echo:built": "echo.py",
    "1 from echo:built": "echo",
    "1 from echo:built old/echo.py": "echo",
    "1 from echo:built a/echo.py b/echo.py": "?a/echo.py,b/echo.py",
    "1 from old/echo:built old/echo.py": "?old/echo.py",
    "1 from old/echo:built echo.py:module": "?old/echo",
    "1 from echo.py:module echo.c:foreign": "?echo.py",
    "1 from lib/echo.py:module echo.c:foreign kafka.c:foreign": "echo.c",
    "3b from 3a.py broadcast.py:module": "?",
    "3b from 1.py 5a.py broadcast.py:module": "?broadcast.py",
    "1 from test/echo.c:foreign echo.txt:other": "?",
    "1 from echo/build.rs": "?",
  }));

Deno.test("picking: a script counts unless it is a tool, or has a rival in another language", () =>
  checkTable(pickedBy(pickProgram), {
    "1 from echo.py:script": "echo.py",
    "1 from test/echo.py:script": "?",
    "1 from echo/tree.py:script": "?",
    "1 from a/echo.py b/echo.py:script": "a/echo.py",
    "3c from broadcast.py 3c.py:script": "3c.py",
    "3c from broadcast.py a/broadcast.go 3c.py:script":
      "?broadcast.py,a/broadcast.go",
    "3c from old/broadcast.go kafka.go 3c.py:script": "3c.py",
    "1 from echo.py:deaf": "echo.py",
    "1 from echo-times.py:deaf": "?echo-times.py",
  }));

Deno.test("picking: among equal names, the original and the usual language win", () =>
  checkTable(pickedBy(pickProgram), {
    "1 from echo.ts echo.js": "echo.js",
    "1 from a/echo.mts b/echo.cts c/echo.tsx": "c/echo.tsx",
    "1 from a/echo.mjs:declared b/echo.ts:declared": "a/echo.mjs",
    "1 from a/echo.json:declared b/echo.cjs:declared": "b/echo.cjs",
    "1 from a.b/echo.py a.b/echo_alt.py": "a.b/echo.py",
    "2 from generate ids.py": "ids.py",
    "2 from a/generate-ids b/regenerate.ids.py c/generate.py":
      "?a/generate-ids,b/regenerate.ids.py",
    "3c from broadcast.py broadcast_alt.py": "?broadcast.py,broadcast_alt.py",
    "5c from kafka 5b": "?kafka,5b",
    "5c from kafka 5b 3a": "?kafka,5b",
    "5c from kafka 5b 5a": "kafka",
    "5c from kafka old/5b": "kafka",
    "3d from broadcast 3c 3b": "?broadcast,3b",
    "5c from 5c 5b": "5c",
    "5a from a/05-x b/07-y": "a/05-x",
  }));

Deno.test("picking: the main program has no rival that is named after a challenge, and is no tool", async () => {
  await checkTable((files) => findMainProgram(filesOf(files))?.path, {
    "a.py": "a.py",
    "echo.py": "echo.py",
    "a.py echo.py:script": "a.py",
    "a.py b.py": undefined,
    "a.py b.ts": "a.py",
    "a.py b.ts:declared": "b.ts",
    "a.py echo.ts": undefined,
    "a.py test/echo.ts": "a.py",
    "test.py": undefined,
  });
  await checkTable((files) => findTopProgram(filesOf(files))?.path, {
    "a.py:top b.py echo.py:script:top": "a.py",
    "a.py:top b.py:top": undefined,
    "test.py:top": undefined,
  });
  await checkTable(pickedBy(pickNamed), {
    "4 from a.py": "a.py*",
    "4 from a.py counter.py:module": "a.py*",
    "4 from echo.py": "echo.py*",
    "4 from echo.py kafka.py:module": "echo.py*",
    "4 from echo.py counter.py:module kafka.py:module": "?counter.py",
    "4 from old/counter.py:module a.py b.py": "?",
    "1 from echo.py": "echo.py",
  });
});

Deno.test("picking: without a choice, the error names candidates, and an example that is likely to work", () => {
  assertEquals(
    [[], ["a b"], ["a", "b"]].map(adviceOn).map((text) =>
      text.replaceAll('"', "'")
    ),
    [
      "name the program itself",
      "name 'a b' if you mean it",
      "name one of a, b",
    ],
  );
  assertEquals(
    unclearProgramError("4", ["a", "b"]).message,
    "the program for challenge 4 is unclear: name one of a, b",
  );
  const files = filesOf(
    "test.py deaf.py:deaf echo.py kafka.py:script 4.py:module 2.py:module a.py",
  );
  const advice = "name one of test.py, deaf.py, echo.py, kafka.py, 4.py, a.py";
  const selection = { parsed: parseWithoutHelp(TEST, ["--", "x"]), args: [] };
  const example = ". To record your choice, for example:\n  npx gyre test 4";
  assertEquals(
    [
      unclearProgramError("4", ["a", "b"]),
      noProgramError(".", ["4"], files),
      noProgramError(".", ["4", "6a"], files),
      noProgramError(".", ["4"], []),
    ].map((error) =>
      errorMessage(withSaveCommand(error, selection, "npx gyre"))
        .replaceAll('"', "")
    ),
    [
      `the program for challenge 4 is unclear: name one of a, b${example} --bin a --save -- x`,
      `no program in . is named after challenge 4: ${advice}${example} --bin a.py --save -- x`,
      `no program in . is named after these challenges: ${advice}${example} --bin a.py --save -- x`,
      "no program in . is named after challenge 4: name the program itself",
    ],
  );
});

/** Reads a command such as "3d,3e x.py fast". "prose" and "elsewhere" say where it stands, and A=… is a variable. */
function commandOf(text: string): StatedCommand {
  const [ids = "", program = "", ...rest] = words(text);
  const variable = rest.find((word) => word.startsWith("A="));
  const file = rest.includes("elsewhere") ? "b" : "a";
  return {
    program,
    clues: readPathClues(program, "."),
    ids: ids.split(",") as [string],
    isProse: rest.includes("prose"),
    hasDynamicSettings: false,
    stated: {
      args: rest.filter((word) => !/prose|elsewhere|=/.test(word)),
      env: variable ? { A: variable.slice(2) } : undefined,
      origin: { file, line: 1 },
    },
  };
}

/** Reads "ID | the choice by name | command | command …". An exclamation mark means that the name has the exact part. */
function byCommands(line: string): string {
  const [id = "", name = "", ...commands] = line.split(" | ");
  const candidates = words(name.replace(/[?*!,]/g, " "));
  const byName = {
    program: name.startsWith("?") ? undefined : candidates[0],
    candidates,
    ...name.endsWith("*") && { isForAll: true },
  };
  const isExact = name.endsWith("!");
  return shown(
    pickStated(id, commands.map(commandOf), {
      ...byName,
      namesExactPart: isExact,
    }),
  );
}

Deno.test("commands: one that agrees with the names wins, then one outside prose, then one for a single part", () =>
  checkTable(byCommands, {
    "1 | a | 1 b | 1 a prose x": "a x",
    "1 | ? | 1 a prose | 1 b": "b",
    "5c | ? | 5b,5c a | 5c b": "b",
    "1 | ? | 1 a x | 1 a": "a",
    "1 | ? | 1 a x | 1 a A=1": "a x",
    "1 | ? | 1 a | 1 b": "?a,b",
    "1 | c* | 1 a | 1 b": "?a,b",
    "1 | c | 1 a | 1 b": "c",
  }));

Deno.test("commands: only a script overrules a name, and only with a program that may solve the challenge", () =>
  checkTable(byCommands, {
    "3c | x | 3c a": "a",
    "3c | x | 3c a prose": "x",
    "3c | x | 3c broadcast": "broadcast",
    "3c | x | 3c echo": "x",
    "3c | x! | 3c broadcast": "x",
    "3c | x! | 3c 3c-new": "3c-new",
    "3c | x* | 3c echo": "echo",
  }));

Deno.test("commands: two different ones in a file share two parts, in their order", () =>
  checkTable(byCommands, {
    "3e | ? | 3d,3e a x | 3d,3e a y": "a y",
    "3d | ? | 3d,3e a x | 3d,3e a x | 3d,3e b": "a x",
    "3e | ? | 3d,3e a x | 3d,3e a x A=1 | 3b c": "a x",
    "3e | ? | 3d,3e a | 3d,3e b | 3b c": "b",
    "3e | ? | 3d,3e a | 3d,3e b elsewhere": "?a,b",
    "3e | ? | 3d,3e a | 3d,3e b | 3d,3e c": "?a,b,c",
    "3e | ? | 3c,3d,3e a | 3c,3d,3e b": "?a,b",
  }));

Deno.test("commands: a part without one borrows from the next part, or else the last, unless that names its own", () =>
  checkTable(byCommands, {
    "3b | ? | 3e a z | 3a a x | 3c a y": "a y",
    "3e | ? | 3c a y | 3a a x": "a y",
    "3b | ? | 3c a x 3c": "?",
    "3b | ? | 3c a A=3c": "?",
    "3b | ? | 3c 3c x": "?",
    "3b | ? | 3c broadcast x": "?",
    "3b | broadcast | 3c broadcast x": "broadcast x",
    "3b | broadcast | 3c a x": "broadcast",
    "3b | ? | 5a a x": "?",
  }));

Deno.test("commands: a program may be unsolved only if it is started plainly for several challenges", () =>
  checkTable(byCommands, {
    "1 | ? | 1 a prose": "a",
    "1 | ? | 1 a prose | 2 a": "a*",
    "1 | ? | 1 a prose | 2 b": "a",
    "3a | ? | 3a a prose | 3b a": "a",
    "1 | a* | 1 a prose": "a*",
    "1 | ? | 1 kafka prose": "kafka*",
    "1 | a* | 1 echo prose": "echo",
    "1 | a* | 1 a prose x": "a x",
    "1 | a* | 1 a prose A=1": "a",
    "1 | a* | 1 a": "a",
    "1 | ? | 1 a | 2 a": "a",
    "1 | a* | 1 a | 2 a": "a*",
  }));

Deno.test("commands: a challenge without one gets the only program, unless that always needs arguments", () =>
  checkTable(byCommands, {
    "4 | a* | 1 a x": "?",
    "4 | a* | 1 a x | 2 a": "a*",
    "4 | a* | 1 b x": "a*",
    "4 | a | 1 a x": "a",
    "4 | ? | 1 a x | 2 a": "a*",
    "4 | ? | 1 a | 2 b": "?",
    "4 | ? | 1 echo": "?",
    "4 | b | 1 a": "b",
  }));

const cluesOf = (path: string) => readPathClues(path, ".");

Deno.test("clues: words count only as whole words", async () => {
  await checkTable((path) => cluesOf(path).ids.join(" "), {
    "broadcast-inefficient": "",
    "broadcast-inefficient-1": "",
    "broadcast-inefficient-ii": "",
    "broadcast-efficient-it": "3d 3e",
    "broadcast-efficient-iii": "3d 3e",
    "broadcast-nonsingle": "",
    "broadcast-nonmulti": "",
    "3a--b": "3a 3b",
    "003c": "3c",
    "x-3bc": "3b 3c",
    "x-3cx": "",
    "challenge3c": "3c",
    "_3c_": "3c",
    "3c_/main.go": "3c",
    "3a-3c/v/main.go": "3a 3b 3c",
    "3ab-3de": "3a 3b 3d 3e",
    "3a-to-3cx": "3a",
    "4-to-5a": "4 5a",
    "3c-and-4": "3c 4",
    "7a-7b": "",
    "3.c.py": "3c",
  });
  await checkTable((path) => cluesOf(path).isDoubtful, {
    ...forAll("kafka-draft kafka-settings echo-clients echo-tester", false),
    ...forAll("kafka-pn 3c-bench 3c-analyse 3c-analyzer", true),
  });
  await checkTable((path) => cluesOf(path).isPlain, {
    ...forAll("12 3abc id ids uid transaction txn", true),
    ...forAll("3x xid txns readme", false),
  });
});
