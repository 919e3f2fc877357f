/**
 * Code completion and hover help for Gyre's node API in the playground's
 * editor.
 */
import {
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
} from "@codemirror/autocomplete";
import { localCompletionSource } from "@codemirror/lang-javascript";
import { syntaxTree } from "@codemirror/language";
import type { Extension } from "@codemirror/state";
import { hoverTooltip } from "@codemirror/view";
import type { ApiName } from "../../scripts/playground/api_name.ts";
import { CompletionKeys } from "./completion_keys.ts";

/**
 * The entries of the API, which the build script injects as a global variable.
 */
const { gyreApi = [] } = globalThis as { gyreApi?: readonly ApiName[] };
/** Matches a member access that is being typed, such as "node.ev". */
const MEMBER = /([\w$]+)\.([\w$]*)$/;
/** Matches the names of syntax nodes that contain text instead of code. */
const TEXT = /String|Comment|RegExp|Escape/;
/** A list of completions stays valid while the user types these characters. */
const WORD = /^\w*$/;
/**
 * Completions appear automatically once the user has typed this many characters
 * of a name.
 */
const MIN_TYPED = 2;
/** The objects of the API, and the names of variables that usually hold them. */
const OBJECTS = [
  { object: "node", variables: /^node$/i },
  { object: "kv", variables: /kv$|^(store|counter|database)$/i },
  { object: "process", variables: /^process$/ },
];

/** A callback that opens the documentation of an API name. */
type Explain = (name: string) => void;

/**
 * Returns the members of the API object that a variable probably holds. Without
 * a variable, returns the API's top-level names.
 */
function listApiNames(variable: string | undefined): readonly ApiName[] {
  if (variable === undefined) return gyreApi.filter(({ of }) => of === "");
  const holder = OBJECTS.find(({ variables }) => variables.test(variable));
  return holder ? gyreApi.filter(({ of }) => of === holder.object) : [];
}

function createCodeElement(text: string): HTMLElement {
  const code = document.createElement("code");
  code.textContent = text;
  return code;
}

/**
 * Creates the help box for an API name, with a button that opens its
 * documentation.
 */
function createHelpElement(
  { name, of, parameters, text }: ApiName,
  explain: Explain,
): HTMLElement {
  const fullName = of === "" ? name : `${of}.${name}`;
  // Splitting at backticks puts the inline code at the odd indexes.
  const description = text.split("`").map((part, index) =>
    index % 2 === 0 ? part : createCodeElement(part)
  );
  const more = document.createElement("button");
  more.type = "button";
  more.textContent = "Documentation";
  more.onmousedown = (event) => event.preventDefault(); // keep the focus
  more.onclick = () => explain(fullName);
  const help = document.createElement("div");
  help.className = "api-help";
  help.append(
    createCodeElement(fullName + parameters),
    ...description,
    " ",
    more,
  );
  return help;
}

function toCompletion(api: ApiName, explain: Explain): Completion {
  return {
    label: api.name,
    detail: api.parameters,
    type: api.kind,
    info: () => createHelpElement(api, explain),
  };
}

/** Completes names of the API and of the code itself. */
function complete(
  context: CompletionContext,
  explain: Explain,
): CompletionResult | null {
  const syntax = syntaxTree(context.state).resolveInner(context.pos, -1);
  if (TEXT.test(syntax.name)) return null;
  const member = context.matchBefore(MEMBER);
  if (member !== null) return completeMember(member, explain);
  const isInImport = syntax.parent?.name === "ImportGroup";
  return completeWord(context, explain, { isInImport });
}

/** Completes a member access such as "node.ev", which ends at the position `to`. */
function completeMember(
  { text, to }: { text: string; to: number },
  explain: Explain,
): CompletionResult | null {
  const [variable, typed = ""] = text.split(".");
  const options = listApiNames(variable).map((api) =>
    toCompletion(api, explain)
  );
  if (options.length === 0) return null;
  return { from: to - typed.length, options, validFor: WORD };
}

/** Completes a top-level name of the API, or a name that the code declares. */
function completeWord(
  context: CompletionContext,
  explain: Explain,
  { isInImport }: { isInImport: boolean },
): CompletionResult | null {
  const word = context.matchBefore(/\w+/);
  if (word === null) return null;
  if (word.text.length < MIN_TYPED && !context.explicit) return null;
  // `local` is null where the user is declaring a new name. Offer nothing
  // there, except in an import.
  const local = localCompletionSource(context);
  if (local === null && !isInImport) return null;
  const topLevel = listApiNames(undefined).map((api) =>
    toCompletion(api, explain)
  );
  const options = withoutRepeats([...topLevel, ...local?.options ?? []]);
  return { from: word.from, options, validFor: WORD };
}

/** Keeps the first completion with each label. */
function withoutRepeats(options: readonly Completion[]): Completion[] {
  return options.filter(({ label }, index) =>
    options.findIndex((other) => other.label === label) === index
  );
}

/**
 * Returns the API name at a column of a line, with the columns of its start and
 * its end.
 */
function apiNameAt(
  line: string,
  column: number,
): { api: ApiName; start: number; end: number } | undefined {
  // Extend the column in both directions to the whole identifier.
  const start = line.slice(0, column).search(/[\w$]*$/);
  const end = column + line.slice(column).search(/[^\w$]|$/);
  // In "node.every", the variable before "every" is "node".
  const variable = /([\w$]+)\.$/.exec(line.slice(0, start))?.[1];
  const api = listApiNames(variable).find(({ name }) =>
    name === line.slice(start, end)
  );
  return api && { api, start, end };
}

/** Completes names, and shows help for the name under the pointer. */
export function apiHelp(explain: Explain): Extension {
  const keys = new CompletionKeys();
  const completion = autocompletion({
    override: [(context) => {
      keys.isExplicit = context.explicit;
      return complete(context, explain);
    }],
    icons: false,
    defaultKeymap: false,
    // No delay is needed: `CompletionKeys` prevents accidental completions.
    interactionDelay: 0,
  });
  const tooltip = hoverTooltip((view, position) => {
    const line = view.state.doc.lineAt(position);
    const match = apiNameAt(line.text, position - line.from);
    if (match === undefined) return null;
    return {
      pos: line.from + match.start,
      end: line.from + match.end,
      above: true,
      create: () => ({ dom: createHelpElement(match.api, explain) }),
    };
  });
  return [completion, keys.extension, tooltip];
}
