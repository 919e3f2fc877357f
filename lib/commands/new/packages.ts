/** Provides Gyre's two packages for a new project. */
import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import { cacheFolder } from "../../tools/languages/shared/cache.ts";
import { assetPath, readAsset } from "../../tools/process/assets.ts";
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

/** Returns the packages. A checkout builds them first, if they are outdated. */
export function ownPackages(): Packages {
  const commands = provideCommands();
  return { library: unpack(readAsset("library.json.gz")), commands };
}

function provideCommands(): string {
  if (IS_PACKAGE) return fileURLToPath(new URL("../", LIB_URL));
  const packed = readAsset("commands.json.gz");
  if (IS_SOURCE) return assetPath("cli");
  // Other programs can't read inside the binary. The hash keeps its builds apart.
  const hash = createHash("sha256").update(packed).digest("hex").slice(0, 12);
  const folder = cacheFolder(`cli-${hash}`);
  writeFiles(folder, unpack(packed));
  return folder;
}
