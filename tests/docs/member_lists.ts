/**
 * Generates the reference's lists of options, fields and methods from the doc
 * comments. A page marks the place of a list with two HTML comments:
 * `<!-- members of NAME -->` and `<!-- end of members -->`.
 */
import { assert } from "@std/assert";
import { execFileSync } from "node:child_process";
import { root } from "../support/root.ts";

/** If several of these modules export a name, the first one counts. */
const MODULES = [
  "lib/mod.ts",
  "lib/testing/sim/mod.ts",
  "lib/testing/unit/mod.ts",
];

const MEMBER_LIST =
  /^(<!-- members of (\w+) -->)$.*?^(<!-- end of members -->)$/gms;

/** A tag of a doc comment. `@default` is "unsupported" if it has no braces. */
interface Tag {
  kind: string;
  name?: string;
  doc?: string;
  value?: string;
}

/** A property or method, as `deno doc --json` describes it. Lines count from 0. */
interface Member {
  name: string;
  location: { filename: string; line: number };
  jsDoc?: { doc?: string; tags?: Tag[] };
}

/** An export, as `deno doc --json` describes it. */
interface Export {
  name: string;
  declarations: { def: { properties?: Member[]; methods?: Member[] } }[];
}

/** Returns the documentation of all that the library exports. */
export function readExports(): Export[] {
  const json = execFileSync(Deno.execPath(), ["doc", "--json", ...MODULES], {
    cwd: root,
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const { nodes } = JSON.parse(json);
  return MODULES.flatMap((path) => nodes[new URL(path, root).href].symbols);
}

/** Returns a page with a current list between each pair of marks. */
export function withMemberLists(page: string, exports: Export[]): string {
  return page.replace(MEMBER_LIST, (_, start, typeName, end) => {
    const type = exports.find(({ name }) => name === typeName);
    assert(type, `the library exports no ${typeName}`);
    const items = membersOf(type).map(describeMember);
    return [start, "", ...items, "", end].join("\n");
  });
}

/** Returns a type's own members in the order of the source, except deprecated ones. */
function membersOf({ declarations }: Export): Member[] {
  const { properties = [], methods = [] } = declarations[0]!.def;
  return [...properties, ...methods]
    .filter(({ jsDoc }) => !jsDoc?.tags?.some(isDeprecation))
    .sort((a, b) => a.location.line - b.location.line);
}

function isDeprecation({ kind }: Tag): boolean {
  return kind === "deprecated";
}

/** Returns a list item, with a nested item for each tag. */
function describeMember(member: Member): string {
  const { doc, tags = [] } = member.jsDoc ?? {};
  assert(doc, `${member.name} has no doc comment`);
  const details = tags.flatMap(describeTag).map((text) => `\n  - ${text}`);
  const item = `- \`${signatureOf(member)}\`\\\n  ${toProse(doc)}`;
  return item + details.join("");
}

function describeTag({ kind, name, doc = "", value = "" }: Tag): string[] {
  switch (kind) {
    case "param":
      return [`\`${name}\`: ${toProse(doc)}`];
    case "return":
      return [`Returns: ${toProse(doc)}`];
    case "throws":
      return [`Throws: ${toProse(doc)}`];
    case "default":
      return [`Default: \`${value}\``];
    case "unsupported":
      return [toProse(value.replace(/^@default/, "Default:"))];
    default:
      return [];
  }
}

/** Joins the lines of each paragraph of a comment, and turns its links into code. */
function toProse(comment: string): string {
  const text = comment.trim().replace(/{@linkcode\s+(.+?)}/gs, "`$1`");
  return text.split("\n\n").map(toOneLine).join("\n\n  ");
}

function toOneLine(text: string): string {
  return text.trim().replace(/\s+/g, " ");
}

/** Returns a member's declaration, as it stands in the source, in one line. */
function signatureOf({ location: { filename, line } }: Member): string {
  const source = Deno.readTextFileSync(new URL(filename));
  const rest = source.split("\n").slice(line).join("\n");
  const [declaration] = rest.split(/;\n| {\n/, 1);
  return toOneLine(declaration!)
    .replace(/^(readonly|async) /, "")
    .replace(/^get (\w+)\(\)/, "$1") // a getter is used like a property
    .replace(/^(\w+: .*) = .*/, "$1") // a field's initializer
    .replace(/^(\w+\?: )(?:\| )?(.*) \| undefined$/, "$1$2") // implied by "?"
    .replace(/\( (.*), \)/, "($1)"); // parameters on several lines
}
