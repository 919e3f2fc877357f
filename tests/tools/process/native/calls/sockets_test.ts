import { Buffer } from "node:buffer";
import { assertEquals } from "@std/assert";
import { A, B, FakeNode } from "../../../../support/process/fake_node.ts";

const [EADDRNOTAVAIL, ENETUNREACH, ECONNREFUSED] = [99, 101, 111];
const IPV4 = "0200 18eb 7f000001";
const unix = (path: string) => `0100${Buffer.from(path).toString("hex")}`;

/** Returns the result of a call with an address, and its refusal. */
function attempt(name: "connect" | "bind" | "listen", hex: string) {
  using node = new FakeNode();
  node.memory.fill("!", A, B);
  const result = node.call(
    name,
    3,
    node.putHex(A, hex),
    hex.replaceAll(" ", "").length / 2,
  );
  return [
    result,
    ...node.refusals.flatMap(({ name, isProbe }) => [name, isProbe]),
  ];
}

Deno.test("sockets: a connection is refused, and only one to a Unix socket is a probe", () => {
  assertEquals(attempt("connect", IPV4), [
    -ENETUNREACH,
    "127.0.0.1:6379",
    false,
  ]);
  assertEquals(
    attempt("connect", `0a00 0050 00000000 20010db8${"0".repeat(22)}01 ffff`),
    [-ENETUNREACH, "[2001:db8::1]:80", false],
  );
  assertEquals(attempt("connect", "2800 0000"), [
    -ENETUNREACH,
    "an address of family 40",
    false,
  ]);
  assertEquals(attempt("connect", unix("/run/a\0rest\n")), [
    -ECONNREFUSED,
    "/run/a",
    true,
  ]);
  assertEquals(attempt("connect", unix("\0abstract")), [
    -ECONNREFUSED,
    "@abstract",
    true,
  ]);
  assertEquals(attempt("connect", unix("a".repeat(200))), [
    -ECONNREFUSED,
    "a".repeat(108),
    true,
  ]);
});

Deno.test("sockets: the kernel answers netlink, and calls without an address", () => {
  for (const name of ["connect", "bind"] as const) {
    assertEquals(
      [attempt(name, "1000"), attempt(name, "0000")],
      [[undefined], [undefined]],
    );
  }
});

Deno.test("sockets: a program may bind only to a port that nobody can know", () => {
  assertEquals(attempt("bind", "0200 0000 00000000"), [0]);
  assertEquals(attempt("bind", IPV4), [
    -EADDRNOTAVAIL,
    "127.0.0.1:6379",
    false,
  ]);
  assertEquals(attempt("bind", unix("a:0")), [-EADDRNOTAVAIL, "a:0", true]);
  assertEquals(attempt("listen", ""), [
    -EADDRNOTAVAIL,
    "a port to listen on",
    false,
  ]);
});

Deno.test("sockets: a datagram to an address is refused", () => {
  using node = new FakeNode();
  node.putHex(A, IPV4);
  assertEquals(node.call("sendto", 3, 0, 0, 0, A, 8), -ENETUNREACH);
  assertEquals(node.call("sendmsg", 3, node.put(B, A, 8)), -ENETUNREACH);
  const refusal = {
    kind: "address",
    name: "127.0.0.1:6379",
    isProbe: false,
  } as const;
  assertEquals(node.refusals, [refusal, refusal]);
});
