/** Finds the source of a built Go program. Even a stripped one lists its files, for its stacks. */
import { dirname, isAbsolute, join } from "node:path";
import type { ProgramFile } from "../runtime.ts";
import { ancestorsOf, isFile, pathsIn, textOf } from "../shared/folders.ts";

const IN_RUNTIME = "runtime/proc.go";

export function sourcesOf(path: string, file: ProgramFile): string[] {
  const bytes = file.bytes();
  const text = bytes.toString("latin1");
  const names = [...text.matchAll(/\.go\0/g)].map(({ index }) =>
    bytes.toString(
      "utf8",
      text.lastIndexOf("\0", index) + 1,
      index + ".go".length,
    )
  );
  const [, module] = /path\t.*\nmod\t(\S+)/.exec(text) ?? [];
  // With -trimpath, the standard library has no folder.
  const standard = names.find((name) => name.endsWith(IN_RUNTIME))
    ?.slice(0, -IN_RUNTIME.length);
  const own = names.filter((name) =>
    !/@v\d/.test(name) &&
    (standard ? !name.startsWith(standard) : name.startsWith(`${module}/`))
  );
  const root = module &&
    [dirname(path), "."].flatMap(ancestorsOf).find((folder) =>
      /^module (\S+)/m.exec(textOf(join(folder, "go.mod")))?.[1] === module
    );
  const isMoved = root &&
    !own.some((name) => isAbsolute(name) && ancestorsOf(name).includes(root));
  const listed = own.flatMap((name) =>
    [...isMoved ? movedTo(root, name) : [], name].find(isFile) ?? []
  );
  // A file with only types and constants has no code, so it isn't listed.
  const declarations = [...new Set(listed.map((one) => dirname(one)))]
    .flatMap((folder) => pathsIn(folder))
    .filter((one) =>
      /(?<!_test)\.go$/.test(one) &&
      !/^(func |\/\/go:build )/m.test(textOf(one))
    );
  return [...listed, ...declarations];
}

/** Returns the paths that a file may have if its module was built in another folder, the longest first. */
function movedTo(root: string, name: string): string[] {
  return name.split("/").map((_, i, parts) =>
    join(root, ...parts.slice(i + 1))
  );
}
