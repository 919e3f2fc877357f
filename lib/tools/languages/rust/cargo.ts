/**
 * Parses the output of Cargo: the list of a project's programs, and the result
 * of a build.
 */
import { dirname, join, sep } from "node:path";
import type { Source } from "../runtime.ts";
import { onlyProgram } from "../shared/program_errors.ts";
import { BuildFailure } from "../shared/toolchain.ts";

/** Cargo's message about a program that it has built. Macros may print to stdout, too. */
const ARTIFACT = /\{"reason":"compiler-artifact".*"executable":".*/g;

/** The fields of `cargo metadata` that matter here. */
export interface Metadata {
  workspace_root: string;
  packages: {
    name: string;
    manifest_path: string;
    default_run: string | null;
    targets: {
      kind: string[];
      crate_types: string[];
      name: string;
      src_path: string;
      "required-features"?: string[];
    }[];
  }[];
}

/** A binary or an example of a Cargo project. */
export interface Program {
  kind: "bin" | "example";
  name: string;
  packageName: string;
  /** The file with its function `main`. */
  file: string;
  manifest: string;
  /** Whether its package names the program as `default-run`. */
  isDefault: boolean;
  /** The features without which Cargo refuses to build it. */
  features: string[];
}

/** The files of a built program. */
export interface Artifact {
  executable: string;
  /** The executable, and any files with its debug information. */
  filenames: string[];
}

/**
 * Returns the program that a source names.
 *
 * @throws {NotOneProgram} The source names no program, or several.
 */
export function chooseProgram(source: Source, metadata: Metadata): Program {
  const candidates = namedBy(source, listPrograms(metadata));
  return onlyProgram(source, candidates, ({ file }) => file);
}

/** Returns the last program in the output of a build. */
export function readArtifact(messages: string): Artifact {
  const message = messages.match(ARTIFACT)?.at(-1);
  if (message === undefined) {
    throw new BuildFailure("cargo", "it has built no program");
  }
  return JSON.parse(message);
}

function listPrograms({ packages }: Metadata): Program[] {
  return packages.flatMap(({ name, manifest_path, default_run, targets }) =>
    targets.flatMap((target): Program[] => {
      const [kind] = target.kind;
      if (kind !== "bin" && kind !== "example") return [];
      if (target.crate_types[0] !== "bin") return []; // an example may be a library
      return [{
        kind,
        packageName: name,
        name: target.name,
        file: target.src_path,
        manifest: manifest_path,
        features: target["required-features"] ?? [],
        isDefault: kind === "bin" && target.name === default_run,
      }];
    })
  );
}

/**
 * Returns the programs that a source may mean. As for `cargo run`, a folder's own
 * package comes first, and examples come last.
 */
function namedBy({ folder, file }: Source, programs: Program[]): Program[] {
  if (file !== undefined) {
    return programs.filter((program) => program.file === join(folder, file));
  }
  const own = programs.filter(({ manifest }) => dirname(manifest) === folder);
  const below = programs.filter((program) =>
    program.file.startsWith(folder + sep)
  );
  const isBin = ({ kind }: Program) => kind === "bin";
  const preferred = [
    own.filter(({ isDefault }) => isDefault),
    own.filter(isBin),
    below.filter(isBin),
  ];
  return preferred.find(({ length }) => length > 0) ?? below;
}
