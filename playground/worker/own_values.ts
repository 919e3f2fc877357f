/** Formats the values that the user's code writes to the console. */

/** Matches a property name that needs no quotes. */
const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;
const SEPARATOR = ", ";

/**
 * Formats a value like code: `{ total: NaN, next: undefined }`.
 *
 * @param value The value. A string gets quotes only inside another value.
 * @param maxLength The approximate length after which the rest is left out.
 */
export function formatLogged(value: unknown, maxLength: number): string {
  if (typeof value === "string") return value;
  try {
    return new Formatter(maxLength).format(value);
  } catch { // a getter has failed
    return Object.prototype.toString.call(value);
  }
}

/** Formats one value, within a budget of characters. */
class Formatter {
  /** The objects that contain the current value, for detecting cycles. */
  readonly #outer: unknown[] = [];
  /** The number of characters that may still be written. It can be negative. */
  #left: number;

  constructor(maxLength: number) {
    this.#left = maxLength;
  }

  format(value: unknown): string {
    if (typeof value === "object" && value !== null) {
      return this.#formatObject(value);
    }
    const text = this.#formatScalar(value);
    this.#left -= text.length;
    return text;
  }

  #formatScalar(value: unknown): string {
    switch (typeof value) {
      case "string": {
        // One extra character keeps a shortened string from looking empty.
        const length = Math.max(0, this.#left) + 1;
        return JSON.stringify(value.slice(0, length));
      }
      case "bigint":
        return `${value}n`;
      case "function":
        return `[Function: ${value.name || "anonymous"}]`;
      default:
        return String(value);
    }
  }

  #formatObject(value: object): string {
    if (value instanceof Error) return `${value.name}: ${value.message}`;
    if (value instanceof Date || value instanceof RegExp) return String(value);
    if (this.#outer.includes(value)) return "[Circular]";
    this.#outer.push(value);
    const text = this.#formatContents(value);
    this.#outer.pop();
    return text;
  }

  #formatContents(value: object): string {
    const name = value.constructor?.name ?? "Object";
    if (Array.isArray(value)) return `[${this.#formatItems(value)}]`;
    if (value instanceof Set || isTypedArray(value)) {
      return inBraces(name, this.#formatItems(value));
    }
    if (value instanceof Map) {
      const entry = ([key, item]: [unknown, unknown]) =>
        `${this.format(key)} => ${this.format(item)}`;
      return inBraces(name, this.#formatList(value, entry));
    }
    const field = (key: string) => {
      this.#left -= key.length;
      const shown = IDENTIFIER.test(key) ? key : JSON.stringify(key);
      return `${shown}: ${this.format(Reflect.get(value, key))}`;
    };
    const fields = this.#formatList(Object.keys(value), field);
    return inBraces(name === "Object" ? "" : name, fields);
  }

  #formatItems(items: Iterable<unknown>): string {
    return this.#formatList(items, (item) => this.format(item));
  }

  /**
   * Formats and joins items. Once the length limit is reached, "…" replaces the
   * rest.
   */
  #formatList<T>(items: Iterable<T>, format: (item: T) => string): string {
    const texts: string[] = [];
    for (const item of items) {
      this.#left -= SEPARATOR.length;
      if (this.#left < 0) {
        texts.push("…");
        break;
      }
      texts.push(format(item));
    }
    return texts.join(SEPARATOR);
  }
}

function isTypedArray(value: object): value is Iterable<number | bigint> {
  return ArrayBuffer.isView(value) && !(value instanceof DataView);
}

function inBraces(name: string, contents: string): string {
  const braces = contents === "" ? "{}" : `{ ${contents} }`;
  return name ? `${name} ${braces}` : braces;
}
