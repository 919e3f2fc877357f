/**
 * Reads the types of a Go package from its source, to tell whether a copy of a
 * value has a mutex of its own.
 */
import { dirname } from "node:path";
import { pathsIn, textOf } from "../shared/folders.ts";

/** Matches a comment or a literal, such as a field's tag. Its braces open no block. */
const COMMENT_OR_LITERAL =
  /\/\/.*|\/\*[^]*?\*\/|`[^`]*`|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])+'/g;
/** Captures the text after "type", or the list in "type (…)". */
const TYPE_STATEMENT = /^type (?:\(([^]*)\)$|([^]*))/;
/** Captures the name and the type in "Server[T any] struct {…}" or "Lock = sync.Mutex". */
const TYPE_DECLARATION = /^(\w+)(?:\[[^\]]*\])?\s+(?:= )?([^]*)/;
/** Captures the names and the type in "mu, other sync.Mutex". */
const NAMED_FIELDS = /^(\w+(?:,\s*\w+)*)\s+([^]*)/;
/** Captures the name of an embedded field, such as "Mutex" in "*sync.Mutex". */
const EMBEDDED_FIELD = /^\*?(?:\w+\.)?(\w+)(?:\[.*\])?$/;
const STRUCT = /^struct\s*\{([^]*)\}$/;
/** Captures the type of an array's elements. A slice has no length, and doesn't match. */
const ARRAY = /^\[[^\]]+\]([^]*)/;
/** Captures the name of a type of the same package, without its type arguments. */
const OWN_TYPE = /^(\w+)(?:\[.*\])?$/;
const MUTEX = /^sync\.(RW)?Mutex$/;
/** Matches one step of a selector: a field's name, or an index such as "[i]". */
const STEP = /\[[^\]]*\]|\w+/g;

/** The source text of a package's types, by name. */
type Types = ReadonlyMap<string, string>;

interface Field {
  name: string;
  type: string;
  isEmbedded: boolean;
}

/**
 * Whether a value certainly contains a mutex, so that a copy of the value gets
 * another one. A mutex behind a pointer, an interface, a slice or a map is
 * shared by all copies. Types of other packages are unknown.
 *
 * @param file The file that has a method of the type.
 * @param selector The way from the value to the mutex, such as ".locks[i].mu".
 * It is empty for an embedded mutex.
 */
export function containsMutex(
  file: string,
  typeName: string,
  selector: string,
): boolean {
  const steps = selector.match(STEP) ?? [];
  return leadsToMutex(typeName, steps, readTypes(file));
}

/** Whether some steps lead from a type to a mutex, without leaving the value. */
function leadsToMutex(
  type: string,
  steps: readonly string[],
  types: Types,
): boolean {
  const [step, ...laterSteps] = steps;
  if (MUTEX.test(type)) return step === undefined;

  const [, name = ""] = OWN_TYPE.exec(type) ?? [];
  const declared = types.get(name);
  if (declared !== undefined) {
    // No valid type contains itself, but the source may have changed since the build.
    const others = new Map(types);
    others.delete(name);
    return leadsToMutex(declared, steps, others);
  }

  const [, element] = ARRAY.exec(type) ?? [];
  if (element !== undefined) return leadsToMutex(element, laterSteps, types);

  const fields = listFields(type);
  const field = fields.find(({ name }) => name === step);
  if (field) return leadsToMutex(field.type, laterSteps, types);
  // The fields and methods of an embedded field count as the struct's own. Those
  // of a directly embedded mutex hide all deeper ones.
  const embedded = fields.filter(({ isEmbedded }) => isEmbedded);
  const lock = step === undefined ? embedded.find(isLock) : undefined;
  const candidates = lock ? [lock] : embedded;
  return candidates.some((field) => leadsToMutex(field.type, steps, types));
}

function isLock({ name }: Field): boolean {
  return ["Mutex", "RWMutex", "Locker"].includes(name);
}

/** Reads the types that a file's package declares outside of functions. */
function readTypes(file: string): Types {
  const siblings = pathsIn(dirname(file)).filter((path) =>
    path.endsWith(".go")
  );
  // A folder may have several programs of one file each, so the file's own types
  // come last, and replace the others.
  const statements = [...siblings, file]
    .map((path) => textOf(path).replace(COMMENT_OR_LITERAL, ""))
    .flatMap(splitStatements);
  const types = new Map<string, string>();
  for (const statement of statements) {
    const [, list, single] = TYPE_STATEMENT.exec(statement) ?? [];
    for (const declaration of splitStatements(list ?? single ?? "")) {
      const [, name, type] = TYPE_DECLARATION.exec(declaration) ?? [];
      if (name && type) types.set(name, type);
    }
  }
  return types;
}

/** Returns the fields of a struct, or none for any other type. */
function listFields(type: string): Field[] {
  const [, body = ""] = STRUCT.exec(type) ?? [];
  return splitStatements(body).flatMap((declaration): Field[] => {
    const [, name] = EMBEDDED_FIELD.exec(declaration) ?? [];
    if (name) return [{ name, type: declaration, isEmbedded: true }];
    const [, names = "", type = ""] = NAMED_FIELDS.exec(declaration) ?? [];
    return names.split(/,\s*/).map((name) => (
      { name, type, isEmbedded: false }
    ));
  });
}

/** Splits code at the line breaks and semicolons that are outside of all brackets. */
function splitStatements(code: string): string[] {
  const statements: string[] = [];
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of `${code}\n`.matchAll(/[{}();\n]/g)) {
    if ("{(".includes(token)) {
      depth++;
    } else if ("})".includes(token)) {
      depth--;
    } else if (depth === 0) {
      statements.push(code.slice(start, index).trim());
      start = index + 1;
    }
  }
  return statements.filter((statement) => statement !== "");
}
