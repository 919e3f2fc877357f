// Challenge 2: each node counts from 0.
export function setUp(node) {
  let next = 0;
  node.on("generate", () => ({ id: next++ })); // named
}
