/** Unusual paths and entries of `gyre.json`. */
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { join } from "node:path";
import { readSaved, writeSaved } from "../../../lib/commands/saved/file.ts";
import { main } from "../../../lib/commands/test/main.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { test } from "../../support/permissions.ts";
import { runMain } from "../../support/run_script.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { locateSaved } from "../../../lib/commands/saved/location.ts";

test("gyre.json: only a program outside the project keeps its absolute path", () =>
  inFolder({}, (folder) => {
    const [path, bin] = [join(folder, "gyre.json"), Deno.execPath()];
    writeSaved(path, new Map([["1", { bin }], ["2", { bin: folder }]]));
    assertEquals(JSON.parse(Deno.readTextFileSync(path)).challenges, {
      1: { bin },
      2: { bin: "." },
    });
    assertEquals([...readSaved(path).entries.values()].map(({ bin }) => bin), [
      bin,
      folder,
    ]);
  }));

test("gyre.json: a file that can't be created is not said to be locked", () =>
  inFolder({}, (folder) => {
    const write = () => writeSaved(join(folder, "gone/gyre.json"), new Map());
    assertThrows(write, UsageError, "gyre.json can't be written: ENOENT");
  }));

test("gyre.json: the example for a wrong entry is a valid one", () =>
  inFolder({ "gyre.json": '{"challenges": {"1": 7}}' }, (folder) => {
    const read = () => readSaved(join(folder, "gyre.json"));
    assertThrows(read, UsageError, 'such as {"bin": "cmd/echo"}');
  }));

test("gyre.json: a copy from a page is read, or its character is named", () =>
  inFolder({ "a\u00a0b": "" }, (folder) => {
    const path = join(folder, "gyre.json");
    const read = (entry: string) => {
      Deno.writeTextFileSync(path, `{"challenges": {"1":\n${entry}}}`);
      return readSaved(path).entries.get("1");
    };
    assertEquals(read("{“bin”:\u00a0“a b”,\u200b“args”: []}"), {
      bin: join(folder, "a b"),
    });
    assertEquals(read('{"bin": "a\u00a0b"}'), {
      bin: join(folder, "a\u00a0b"),
    });
    assertEquals(read('{"bin": "Zoé’s"}'), { bin: join(folder, "Zoé’s") });
    const mistakes = [
      [
        '{"bin":\u00a0"a",\n"args": ["\\ta\u00a0b"]}',
        "has a non-breaking space (U+00A0) inside a string in line 3. The file",
      ],
      ['{"bin": "\ufffd"}', "line 2. Save the file as UTF-8"],
      [
        '{"bin": "a\u200b"}',
        "challenges.1.bin has a zero-width space (U+200B)",
      ],
      ['{"bin\u200b": "a"}', "challenges.1.bin\\u200b is unknown"],
      [
        "{‘bin’: 1}",
        "not valid JSON in line 2: column 2 has a curly quote (U+2018)",
      ],
      ['{"bin": "a"} // b', "there. JSON has no comments"],
    ];
    for (const [entry = "", message] of mistakes) {
      assertThrows(() => read(entry), UsageError, message);
    }
  }));

test("gyre.json: a similar name is reported, unless the right file is there, too", () =>
  inFolder({
    "a/gyre.json.txt": "",
    "b/gyre.json.txt": "",
    "b/gyre.json": "",
    "c/gyre.js": "",
  }, async (folder) => {
    const { stderr } = await runMain(main, "1", "--bin", join(folder, "a"));
    assertStringIncludes(stderr, "gyre.json.txt is ignored: to use it, rename");
    const misnamed = ["a", "b", "c"].map((name) =>
      locateSaved(join(folder, name)).ignored?.path
    );
    assertEquals(misnamed, [
      join(folder, "a/gyre.json.txt"),
      undefined,
      undefined,
    ]);
  }));
