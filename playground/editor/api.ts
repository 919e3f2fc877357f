/** Completion and help for the API. */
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

/** The names of the API, which the build adds to the script. */
const { gyreApi = [] } = globalThis as { gyreApi?: readonly ApiName[] };
/** The object before a dot, and the start of a name. */
const MEMBER = /([\w$]+)\.([\w$]*)$/;
/** The syntax nodes that contain text instead of code. */
const TEXT = /String|Comment|RegExp|Escape/;
/** A list of completions stays valid while the user types these characters. */
const WORD = /^\w*$/;
/** The minimum length of a name that is completed without being asked. */
const MIN_TYPED = 2;
/** The objects of the API, and the names of variables that usually hold them. */
const OBJECTS = [
  { object: "node", variables: /^node$/i },
  { object: "kv", variables: /kv$|^(store|counter|database)$/i },
  { object: "process", variables: /^process$/ },
];

/** Opens the documentation of a name. */
type Explain = (name: string) => void;

/** Returns the members of the object that a variable probably holds, or else the names that belong to no object. */
function namesAfter(variable: string | undefined): readonly ApiName[] {
  const object = variable === undefined
    ? ""
    : OBJECTS.find(({ variables }) => variables.test(variable))?.object;
  return gyreApi.filter(({ of }) => of === object);
}

function codeElement(text: string): HTMLElement {
  const code = document.createElement("code");
  code.textContent = text;
  return code;
}

/** Creates the help of a name, with a button that opens its documentation. */
function helpElement(
  { name, of, parameters, text }: ApiName,
  explain: Explain,
): HTMLElement {
  const fullName = of === "" ? name : `${of}.${name}`;
  // Every second part is between backticks.
  const description = text.split("`").map((part, index) =>
    index % 2 === 0 ? part : codeElement(part)
  );
  const more = document.createElement("button");
  more.type = "button";
  more.textContent = "Documentation";
  more.onmousedown = (event) => {
    event.preventDefault(); // keep the focus
    explain(fullName);
  };
  const help = document.createElement("div");
  help.className = "api-help";
  help.append(codeElement(fullName + parameters), ...description, " ", more);
  return help;
}

/** Completes names of the API and of the code itself. */
function complete(
  context: CompletionContext,
  explain: Explain,
): CompletionResult | null {
  const apiOptions = (variable: string | undefined) =>
    namesAfter(variable).map((api): Completion => ({
      label: api.name,
      detail: api.parameters,
      type: api.kind,
      info: () => helpElement(api, explain),
    }));
  const syntax = syntaxTree(context.state).resolveInner(context.pos, -1);
  if (TEXT.test(syntax.name)) return null;
  const member = context.matchBefore(MEMBER);
  if (member !== null) {
    const [variable, typed = ""] = member.text.split(".");
    const options = apiOptions(variable);
    if (options.length === 0) return null;
    return { from: member.to - typed.length, options, validFor: WORD };
  }
  const word = context.matchBefore(/\w+/);
  if (word === null) return null;
  if (word.text.length < MIN_TYPED && !context.explicit) return null;
  // There are no local names where the code defines a new one.
  const local = localCompletionSource(context);
  if (local === null && syntax.parent?.name !== "ImportGroup") return null;
  const all = [...apiOptions(undefined), ...local?.options ?? []];
  const options = all.filter(({ label }, index) =>
    all.findIndex((other) => other.label === label) === index
  );
  return { from: word.from, options, validFor: WORD };
}

/** Returns the name of the API at a column of a line, with the columns of its start and its end. */
function apiNameAt(
  line: string,
  column: number,
): { api: ApiName; start: number; end: number } | undefined {
  const start = line.slice(0, column).search(/[\w$]*$/);
  const end = column + line.slice(column).search(/[^\w$]|$/);
  const variable = /([\w$]+)\.$/.exec(line.slice(0, start))?.[1];
  const api = namesAfter(variable).find(({ name }) =>
    name === line.slice(start, end)
  );
  return api && { api, start, end };
}

/** Completes names, and shows help for the name under the pointer. */
export function apiHelp(explain: Explain): Extension {
  const keys = new CompletionKeys();
  const completion = autocompletion({
    override: [(context) => {
      keys.isAsked = context.explicit;
      return complete(context, explain);
    }],
    icons: false,
    defaultKeymap: false,
    interactionDelay: 0, // only keys that choose an entry complete
  });
  const tooltip = hoverTooltip((view, position) => {
    const line = view.state.doc.lineAt(position);
    const found = apiNameAt(line.text, position - line.from);
    if (found === undefined) return null;
    return {
      pos: line.from + found.start,
      end: line.from + found.end,
      above: true,
      create: () => ({ dom: helpElement(found.api, explain) }),
    };
  });
  return [completion, keys.extension, tooltip];
}
