/**
 * Reads the crate and the modules from Rust's mangled symbols. It supports both
 * schemes: legacy, and v0.
 */

/** Matches the start of a legacy symbol, which Rust uses up to version 1.96. */
const LEGACY = /^_ZN/;
/** Matches the start of a v0 symbol, up to the name of its crate. */
const V0 = /^_R(?:N[a-zA-Z]|I|Y|[MX](?:s\w*?_)?)*C/;
/** The length of a name. In v0, a disambiguator may come before it, and an underscore after it. */
const LENGTHS = { legacy: /^([1-9]\d*)/, v0: /^(?:s[^_]*_)?([1-9]\d*)_?/ };
/** A method of a trait in a legacy symbol: `<Type<…> as Trait<…>>`. */
const IMPL =
  /^_\$LT\$(?:\$RF\$|mut\$u20\$)*([\w.]*)(?:.*\$u20\$as\$u20\$([\w.]*))?/;

/**
 * Returns the path of a function without its type arguments, such as "std::sync::once::call".
 * A legacy symbol names a trait's method by its type, so the trait's path follows.
 */
export function pathsOf(symbol: string): [path: string, trait?: string] {
  const [prefix] = V0.exec(symbol) ?? [];
  if (prefix) return [namesIn(symbol.slice(prefix.length), "v0").join("::")];
  if (!LEGACY.test(symbol)) return [""];
  const names = namesIn(symbol.replace(LEGACY, ""), "legacy");
  const [, type, trait = ""] = IMPL.exec(names[0] ?? "") ?? [];
  return type === undefined
    ? [names.join("::")]
    : [type.replaceAll("..", "::"), trait.replaceAll("..", "::")];
}

/**
 * Reads consecutive names that are prefixed with their lengths, so that
 * "3std4sync" gives "std" and "sync".
 */
function namesIn(text: string, scheme: keyof typeof LENGTHS): string[] {
  const [start, length] = LENGTHS[scheme].exec(text) ?? [];
  if (start === undefined) return [];
  const end = start.length + Number(length);
  return [text.slice(start.length, end), ...namesIn(text.slice(end), scheme)];
}
