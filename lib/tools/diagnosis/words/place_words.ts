/**
 * Names a place in the source briefly: by its file and line, or by its
 * function.
 */
import { basename, isAbsolute, relative } from "node:path";
import type { Frame } from "../../languages/runtime.ts";
import { isInside } from "../../languages/shared/folders.ts";
import type { Place } from "../../languages/shared/place.ts";

/** Matches a closure in a Rust symbol, such as "::{{closure}}" or "::{async_fn#0}". */
const RUST_CLOSURE = /::\{+[^{}]*\}+/g;

/**
 * Returns the name of a place's function. A Rust name loses its modules,
 * traits, closures and type arguments.
 */
export function shortName({ name = "", file = "" }: Place): string {
  if (!file.endsWith(".rs")) return name;
  const path = withoutTypeArguments(
    removeTraitSyntax(name.replace(RUST_CLOSURE, "")),
  );
  const segments = path.split("::");
  // A method keeps its type, which is capitalized, unlike a module.
  const isMethod = /^[A-Z]/.test(segments.at(-2) ?? "");
  return segments.slice(isMethod ? -2 : -1).join("::");
}

/** Turns "<Type as Trait>::f" into "Type<Trait>::f", and "<Type>::f" into "Type::f". */
function removeTraitSyntax(name: string): string {
  const path = name.replace(/^<(.*?) as /, "$1<");
  return path.startsWith("<") ? path.slice(1).replace(/>(?=::\w)/, "") : path;
}

/** Removes all angle brackets with their contents, from the inside out. */
function withoutTypeArguments(path: string): string {
  const shorter = path.replace(/(::)?<[^<>]*>/g, "");
  return shorter === path ? path : withoutTypeArguments(shorter);
}

/** Formats a place as "main.go:12". A file below the working directory keeps its path, so that editors can open it. */
export function fileAndLine(
  { file, line }: Pick<Frame, "file" | "line">,
): string {
  if (!file || !line) return "?";
  const isLocal = isAbsolute(file) && isInside(".", file);
  return `${isLocal ? relative(".", file) : basename(file)}:${line}`;
}
