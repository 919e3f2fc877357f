/** The arguments and variables with which Node.js runs tsx and ts-node. */
import { assertEquals } from "@std/assert";
import { projectOf } from "../../../../lib/tools/languages/javascript/project.ts";
import {
  RUNNERS,
  settingsOf,
} from "../../../../lib/tools/languages/javascript/runners.ts";
import type { Flag } from "../../../../lib/tools/languages/javascript/start_script.ts";
import { folderWith, posixTest } from "../../../support/languages/fakes.ts";

const FLAGS: Flag[] = [["--no-cache"], ["--esm"], ["-r", "a"]];

function projectWith(files: Record<string, string>) {
  return projectOf(`${folderWith({ "package.json": "{}", ...files })}/a.ts`);
}

posixTest(
  "each runner keeps only the flags that Node.js or its command understands",
  () => {
    const installed = {
      "node_modules/tsx/dist/loader.mjs": "",
      "node_modules/ts-node/dist/bin.js": "",
    };
    const wordsOf = (runner: string, manifest = "{}") => {
      const project = projectWith({ ...installed, "package.json": manifest });
      return RUNNERS[runner]!(project, FLAGS)?.join(" ")
        .replaceAll(`${project.folder}/node_modules`, "");
    };
    assertEquals([
      wordsOf("tsx"),
      wordsOf("ts-node"),
      wordsOf("ts-node", '{"type": "module"}'),
    ], [
      "--import file:///tsx/dist/loader.mjs --esm -r a",
      "/ts-node/dist/bin.js --transpile-only --no-cache -r a",
      "--no-warnings --loader file:///ts-node/esm.mjs -r a",
    ]);
  },
);

posixTest("a global tsx counts if its loader is beside its command", () => {
  const project = projectWith({ "a/tsx": "", "a/loader.mjs": "", "b/tsx": "" });
  const { folder } = project;
  assertEquals(
    ["a", "b"].map((name) =>
      RUNNERS["tsx"]!(project, [], `${folder}/${name}/tsx`)
    ),
    [["--import", `file://${folder}/a/loader.mjs`], undefined],
  );
});

posixTest(
  "a runner gets its project's settings, or those that a flag names",
  () => {
    const project = projectWith({ "tsconfig.json": "" });
    const settings = (config: string) => ({
      TSX_TSCONFIG_PATH: config,
      TS_NODE_PROJECT: config,
      TS_NODE_TRANSPILE_ONLY: "true",
      DOTENV_CONFIG_PATH: `${project.folder}/.env`,
    });
    assertEquals(
      [settingsOf(project, FLAGS), settingsOf(project, [["-P", "/own.json"]])],
      [settings(`${project.folder}/tsconfig.json`), settings("/own.json")],
    );
  },
);
