/** Reads the API that the playground's editor completes from the doc comments. */
import type { ApiName } from "./api_name.ts";

const root = new URL("../../", import.meta.url);

/** The classes whose members are completed, by the usual name of their objects. */
const OBJECTS: Readonly<Record<string, string>> = {
  Node: "node",
  NodeHooks: "node",
  NodePeers: "node",
  Kv: "kv",
};
/** Members for the code that runs a node, not for the node's own code. */
const INTERNAL: readonly string[] = [
  "connect",
  "receive",
  "reject",
  "unhandled",
];
/** The maximum length of a help text. */
const MAX_TEXT = 260;

interface Documented {
  name: string;
  kind?: string;
  jsDoc?: { doc?: string };
  accessibility?: string;
  functionDef?: { params: Parameter[] };
  def?: { params?: Parameter[] };
}

interface Parameter {
  kind: string;
  name?: string;
  optional?: boolean;
  left?: Parameter;
}

interface Declaration extends Documented {
  kind: string;
  def: Documented["def"] & {
    isAbstract?: boolean;
    properties?: Documented[];
    methods?: Documented[];
  };
}

/** Returns the names of the API with their help. */
export async function readApi(): Promise<ApiName[]> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["doc", "--json", "lib/mod.ts"],
    cwd: root,
    stdin: "null",
    stdout: "piped",
    stderr: "inherit",
  }).output();
  const { nodes } = JSON.parse(new TextDecoder().decode(stdout));
  const [{ symbols }] = Object.values(nodes) as [
    { symbols: { name: string; declarations: Declaration[] }[] },
  ];
  return symbols.flatMap(({ name, declarations }) => {
    const [first] = declarations as [Declaration];
    const kind = KINDS[first.kind];
    if (kind === undefined) return [];
    const { properties = [], methods = [], params = [] } = first.def;
    const own = { ...describe({ ...first, name }, params), of: "", kind };
    const of = OBJECTS[name];
    if (of === undefined) return [own];
    const members = new Map<string, ApiName>();
    for (const member of [...properties, ...methods]) {
      const { name, accessibility, functionDef } = member;
      if (accessibility !== undefined || INTERNAL.includes(name)) continue;
      if (members.has(name)) continue; // an overload
      const isMethod = functionDef !== undefined && member.kind === "method";
      members.set(name, {
        ...describe(member, isMethod ? functionDef.params : undefined),
        of,
        kind: isMethod ? "method" : "property",
      });
    }
    // An abstract class is exported only as a type.
    return [...first.def.isAbstract ? [] : [own], ...members.values()];
  });
}

const KINDS: Readonly<Record<string, ApiName["kind"]>> = {
  class: "class",
  function: "function",
  variable: "constant",
};

function describe(
  { name, jsDoc }: Documented,
  parameters: readonly Parameter[] | undefined,
): Pick<ApiName, "name" | "parameters" | "text"> {
  const names = parameters?.map(({ name, left, optional }) =>
    left !== undefined || optional
      ? `${name ?? left?.name ?? "options"}?`
      : name ?? "options"
  );
  const text = (jsDoc?.doc ?? "").split("\n\n")[0]!
    .replace(/\{@linkcode ([^}]+)\}/g, "$1").replace(/\s+/g, " ").trim();
  const end = text.length <= MAX_TEXT
    ? text.length
    : text.lastIndexOf(". ", MAX_TEXT) + 1 || MAX_TEXT;
  return {
    name,
    parameters: names === undefined ? "" : `(${names.join(", ")})`,
    text: text.slice(0, end),
  };
}
