/** The build command for a source file that was given in place of a program. */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { quoted } from "../util/shell.ts";

/** Says how to build a program, if `file` is source code in Go or Rust. */
export function buildAdvice(file: string): string | undefined {
  if (!/\.(go|rs)$/.test(file) || !isSource(file)) return undefined;
  const folder = dirname(file);
  if (file.endsWith(".go")) {
    const target = existsSync(join(folder, "go.mod")) && folder === "."
      ? "."
      : quoted(file);
    return `Build it with go build -o node ${target}, and use --bin ./node`;
  }
  const crate = [".", "..", "../.."].map((up) => join(folder, up))
    .find((path) => existsSync(join(path, "Cargo.toml")));
  if (crate === undefined) {
    return `Build it with rustc -O -o node ${
      quoted(file)
    }, and use --bin ./node`;
  }
  const manifest = join(crate, "Cargo.toml");
  const name = basename(folder) === "bin"
    ? basename(file, ".rs")
    : /^name\s*=\s*"(.+?)"/m.exec(readFileSync(manifest, "utf8"))?.[1];
  const where = crate === "." ? "" : ` --manifest-path ${quoted(manifest)}`;
  return `Build it with cargo build --release${where}, and use --bin ${
    quoted(join(crate, "target/release", name ?? "NAME"))
  }`;
}

/** Whether a file is text that no interpreter runs. A shell runs Go after a comment such as `//usr/bin/env go run`. */
function isSource(file: string): boolean {
  try {
    return !/^(#!\s*\/|\/\/+usr\/bin\/)|\0/.test(readFileSync(file, "latin1"));
  } catch {
    return false; // the check of the program says why
  }
}
