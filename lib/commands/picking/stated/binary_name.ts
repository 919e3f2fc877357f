/** Predicts the name of the binary that Go or Cargo builds from a source. */
import { posix } from "node:path";

/** Matches the end of a Go module's path from major version 2 on. Go leaves it out of the binary's name. */
const MAJOR_VERSION = /\/v([2-9]|[1-9]\d+)$/;

/** Returns the text of a file, or "" if there is none. */
type ReadText = (path: string) => string;

/**
 * Returns the name in Cargo.toml or go.mod, or else that of the folder or the Rust file.
 * A file in any other language has no binary.
 *
 * @param source The folder of a Go package or a crate, or a single file.
 */
export function binaryName(
  source: string,
  readText: ReadText,
): string | undefined {
  const declared = nameInCargoToml(source, readText) ??
    nameInGoMod(source, readText);
  if (declared) return posix.basename(declared);
  const { name, ext } = posix.parse(source);
  return ext === "" || ext === ".rs" ? name : undefined;
}

/** Returns the path of the module in a folder, without its major version. */
function nameInGoMod(folder: string, readText: ReadText): string | undefined {
  const goMod = readText(`${folder}/go.mod`);
  const module = /^module (\S+)/m.exec(goMod)?.[1];
  return module?.replace(MAJOR_VERSION, "");
}

/** Returns the name in the `[[bin]]` of a file, or that of the crate's package. */
function nameInCargoToml(
  source: string,
  readText: ReadText,
): string | undefined {
  const crate = source.replace(/\/src\/.*/, "");
  const isWholeCrate = source === crate;
  const file = isWholeCrate ? "src/main.rs" : source.slice(`${crate}/`.length);
  const tables = readCargoTables(readText(`${crate}/Cargo.toml`));
  const binTable = tables.find(({ header, text }) =>
    header === "[[bin]]" && text.includes(file)
  );
  if (binTable) return binTable.name;
  if (!isWholeCrate) return undefined;
  return tables.find(({ header }) => header === "[package]")?.name;
}

/** Splits a `Cargo.toml` into its tables. It reads only the usual layout, which `cargo new` writes. */
function readCargoTables(
  toml: string,
): { header: string | undefined; name: string | undefined; text: string }[] {
  return toml.split(/^(?=\[)/m).map((text) => ({
    header: /^\[+[^\]]*\]+/.exec(text)?.[0],
    name: /^name *= *["']([^"'\n]*)["']/m.exec(text)?.[1],
    text,
  }));
}
