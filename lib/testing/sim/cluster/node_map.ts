/** A map with an entry for every node of a cluster. */

/** A `Map` keyed by node id, with a lookup for ids that are known to exist. */
export class NodeMap<Value extends object> extends Map<string, Value> {
  /**
   * Returns the value of a node. Use `get` for an id that may belong to a
   * client or a service.
   *
   * @throws {RangeError} There is no such node.
   */
  require(id: string): Value {
    const value = this.get(id);
    if (value === undefined) throw new RangeError(`there is no node '${id}'`);
    return value;
  }
}
