/** A table whose keys are requests. */

/**
 * Stores a value for each sender, receiver and `msg_id`. Ids with the same text
 * are equal, such as 1 and "1". Nested tables are several times as fast as one
 * whose keys join the three parts.
 */
export class ByRequest<Value> {
  readonly #bySender: Map<string, Map<string, Map<Id, Value>>> = new Map();

  get(src: string, dest: string, id: unknown): Value | undefined {
    return this.#link(src, dest).get(keyOf(id));
  }

  set(src: string, dest: string, id: unknown, value: Value): void {
    this.#link(src, dest).set(keyOf(id), value);
  }

  #link(src: string, dest: string): Map<Id, Value> {
    let byReceiver = this.#bySender.get(src);
    if (!byReceiver) this.#bySender.set(src, byReceiver = new Map());
    let byId = byReceiver.get(dest);
    if (!byId) byReceiver.set(dest, byId = new Map());
    return byId;
  }
}

type Id = number | string;

function keyOf(id: unknown): Id {
  if (typeof id === "number") return id;
  const text = `${id}`;
  return `${Number(text)}` === text ? Number(text) : text;
}
