/** Reads the crate and the modules in Rust's symbols. */

/** The symbols up to Rust 1.96, and the later ones up to the name of their crate. */
const LEGACY = /^_ZN/;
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

/** Reads names that start with their lengths, up to the first other part. */
function namesIn(text: string, scheme: keyof typeof LENGTHS): string[] {
  const [start, length] = LENGTHS[scheme].exec(text) ?? [];
  if (start === undefined) return [];
  const end = start.length + Number(length);
  return [text.slice(start.length, end), ...namesIn(text.slice(end), scheme)];
}
