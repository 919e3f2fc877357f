/** The interpreters of scripts, in a made-up language whose files end with ".toy". */
import { join, parse } from "node:path";
import process from "node:process";
import { assertEquals } from "@std/assert";
import { jvm } from "../../../lib/tools/languages/jvm/jvm.ts";
import type {
  ScriptFile,
  Scripts,
} from "../../../lib/tools/languages/runtime.ts";
import { shownPath } from "../../../lib/tools/languages/shared/program_errors.ts";
import {
  findInterpreter,
  interpretOnWindows,
} from "../../../lib/tools/process/interpreters.ts";
import { replaced } from "../../support/replaced.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";

const TOY: Scripts = { files: /\.toy$/, interpreter: ["toy", "-q"] };
const TOOLS = {
  toy: "#!/bin/sh\nread path; printf '\\n%s' $path",
  broken: "#!/bin/sh\nprintf /wrong; exit 1",
};

/** Returns the way to start a script, without the name of its folder. */
function start(
  text: string,
  scripts: Partial<Scripts> = {},
  { mode = 0o644, find = (path: string) => findInterpreter(path, { A: "1" }) } =
    {},
) {
  const folder = folderWith({ ...TOOLS, "a.toy": text });
  const path = join(folder, "a.toy");
  Deno.chmodSync(path, mode);
  using _path = withVariables({ PATH: folder });
  using _language = replaced(jvm, { scripts: { ...TOY, ...scripts } });
  const found = find(path);
  return found &&
    JSON.parse(
      JSON.stringify(found).replaceAll(`${shownPath(folder)}/`, "").replaceAll(
        `${folder}/`,
        "",
      ),
    );
}
const EXECUTABLE = { mode: 0o755 };

posixTest(
  "a script that the system can't start gets its language's interpreter",
  () => {
    const usual = { interpreter: "toy", bin: "toy", args: ["-q", "a.toy"] };
    assertEquals(start("", {}, EXECUTABLE), {
      ...usual,
      forMaelstrom:
        "the first line #!/usr/bin/env -S toy -q, and chmod +x a.toy",
    });
    assertEquals(
      start("", { forMaelstrom: "a wrapper" }).forMaelstrom,
      "a wrapper",
    );
    for (const line of ["#!/missing", "#!/usr/bin/env toy"]) {
      assertEquals(start(line), { ...usual, forMaelstrom: "chmod +x a.toy" });
    }
    assertEquals(start("#!/bin/sh -e"), {
      interpreter: "/bin/sh -e",
      bin: "/bin/sh",
      args: ["-e", "a.toy"],
      forMaelstrom: "chmod +x a.toy",
    });
  },
);

posixTest(
  "a startable script, an unknown language and a folder get no interpreter",
  () => {
    assertEquals(
      [start("#!/bin/sh", {}, EXECUTABLE), start("", { files: /\.other$/ })],
      [undefined, undefined],
    );
    const folder = folderWith({ "a.py/x": "" });
    assertEquals(
      [
        findInterpreter(join(folder, "a.py")),
        findInterpreter(join(folder, "b.py")),
      ],
      [undefined, undefined],
    );
  },
);

posixTest(
  "an interpreter may be Gyre's own, and a shim is asked for the real one",
  () => {
    const binOf = (name: string, printsPath?: string) =>
      start("", { interpreter: [name], ...printsPath && { printsPath } }).bin;
    assertEquals(
      [binOf(parse(process.execPath).name), binOf("missing", "/real")],
      [process.execPath, undefined],
    );
    assertEquals(
      [binOf("toy", "/real"), binOf("broken", "/real")],
      ["/real", "broken"],
    );
  },
);

posixTest(
  "a project's own interpreter wins if it works, unless the first line names another or sets variables",
  () => {
    const withOwn = (line: string, name = "toy") =>
      start(line, {
        printsPath: "/real",
        interpreterOf: (path, env) => env["A"] && join(path, "..", name),
      });
    assertEquals(withOwn("#!/usr/bin/env toy -u"), {
      interpreter: "toy",
      bin: "toy",
      args: ["-u", "a.toy"],
      forMaelstrom: "chmod +x a.toy, with that environment activated",
    });
    assertEquals(
      [withOwn("").bin, withOwn("", "broken").bin],
      ["toy", "/real"],
    );
    assertEquals(
      [
        withOwn("#!/usr/bin/env toy3").bin,
        withOwn("#!/usr/bin/env -S B=1 toy -u").bin,
      ],
      ["/usr/bin/env", "/usr/bin/env"],
    );
  },
);

posixTest(
  "a language that launches its scripts learns whether the system could",
  () => {
    using _ = replaced(process, { platform: "linux" });
    const seen = (line: string, options = EXECUTABLE) => {
      let file: ScriptFile | undefined;
      start(line, { launch: (script) => void (file = script) }, options);
      return file && [file.isStartable, ...file.named];
    };
    assertEquals(
      [
        "",
        "#!/usr/bin/env toy",
        "#!/usr/bin/env toy -q",
        "#!/usr/bin/env -S toy -q",
        "#!/bin/sh -e",
        "#!/usr/bin/env -S B=1 toy",
      ].map((line) => seen(line)),
      [
        [false],
        [true, "toy"],
        [false, "toy", "-q"],
        [true, "toy", "-q"],
        [true, "/bin/sh", "-e"],
        undefined,
      ],
    );
    assertEquals(seen("#!/bin/sh", { mode: 0o644 }), [false, "/bin/sh"]);
  },
);

posixTest(
  "Maelstrom needs only the changes that a launched script lacks",
  () => {
    const advise = (
      line: string,
      firstLine: string[] | undefined,
      options = {},
    ) =>
      start(line, {
        launch: () => ({ interpreter: "toy", bin: "toy", args: [], firstLine }),
      }, options).forMaelstrom;
    assertEquals(advise("#!/usr/bin/env toy", ["toy"], EXECUTABLE), "");
    assertEquals(
      advise("", ["other"]),
      "the first line #!/usr/bin/env other, and chmod +x a.toy, and other in the PATH",
    );
    assertEquals(
      advise("", undefined),
      "a script that starts it with the options of its project",
    );
  },
);

posixTest(
  "on Windows, only the interpreter's name counts, with its aliases",
  () => {
    const onWindows = (
      named: string[],
      scripts?: Scripts,
      aliases = ["missing", "toy"],
    ) => {
      const found = start(
        "",
        { aliases },
        { find: (path) => interpretOnWindows(path, scripts, named) },
      );
      assertEquals(found?.forMaelstrom, found && "a .cmd file that starts it");
      return found && [found.interpreter, found.bin, ...found.args];
    };
    assertEquals(onWindows([]), undefined);
    assertEquals(onWindows(["/usr/bin/env", "-S", "/bin/missing", "-u"]), [
      "toy",
      "toy",
      "-u",
      "a.toy",
    ]);
    assertEquals(onWindows(["toy3.1", "-u"], TOY), [
      "toy",
      "toy",
      "-q",
      "a.toy",
    ]);
    assertEquals(onWindows(["toy3.1"]), ["toy3.1", undefined, "a.toy"]);
    assertEquals(onWindows([], TOY, ["x", "y"]), [
      "x or y",
      undefined,
      "-q",
      "a.toy",
    ]);
  },
);
