/** Provides Gyre's two packages for a new project. */
import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import { cacheFolder } from "../../tools/languages/shared/cache.ts";
import {
  type Asset,
  type BuildStep,
  builtFolder,
  readAsset,
} from "../../tools/process/assets.ts";
import { type Files, unpack, writeFiles } from "../../tools/process/files.ts";
import {
  IS_PACKAGE,
  IS_SOURCE,
  LIB_URL,
} from "../../tools/util/installation.ts";

/** The packages of the running Gyre. */
export interface Packages {
  /** The files of `@gyre/node`, which the project copies. */
  library: Files;
  /** The folder of `@gyre/cli`, to which the project refers. */
  commands: string;
}

/** The name of each step of a checkout's build. */
const STEP_NAMES: Readonly<Record<Asset, string>> = {
  "player.txt": "Bundling the player for reports",
  "playground.html": "Bundling the playground",
  "library.json.gz": "Bundling the library",
  "commands.json.gz": "Bundling the commands",
};

/** Returns the packages. A checkout builds them first, if they are outdated. */
export function ownPackages(read: typeof readAsset = readAsset): Packages {
  const commands = provideCommands(read);
  return { library: unpack(read("library.json.gz")), commands };
}

function provideCommands(read: typeof readAsset): string {
  if (IS_PACKAGE) return fileURLToPath(new URL("../", LIB_URL));
  const packed = read("commands.json.gz", printProgress);
  if (IS_SOURCE) return builtFolder("commands.json.gz");
  // Other programs can't read inside the binary. The hash keeps its builds apart.
  const hash = createHash("sha256").update(packed).digest("hex").slice(0, 12);
  const folder = cacheFolder(`cli-${hash}`);
  writeFiles(folder, unpack(packed));
  return folder;
}

/** Prints whole lines, which suit both a terminal and a log. */
function printProgress({ asset, number, total }: BuildStep): void {
  if (number === 1) {
    console.error(
      "Building Gyre's packages, which takes up to a minute. Later projects reuse them.",
    );
  }
  console.error(`[${number}/${total}] ${STEP_NAMES[asset]} …`);
}
