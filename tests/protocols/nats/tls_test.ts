import { assertEquals, assertRejects, assertStrictEquals } from "@std/assert";
import { EventEmitter } from "node:events";
import { patchTls } from "../../../lib/protocols/nats/tls.ts";

function correctedTransport(
  certificate: object | null = { subject: "a" },
) {
  const calls: string[] = [];
  const socket = Object.assign(new EventEmitter(), {
    pause: () => calls.push("pause"),
    resume() {
      calls.push("resume");
      if (!certificate) socket.emit("error", new Error("unknown issuer"));
    },
    getPeerCertificate: () => certificate,
  });
  const transport = {
    socket,
    peekInfo: () => calls.push("peek"),
    setupHandlers: () => calls.push("set up"),
    startTLS: () => Promise.resolve(socket),
  };
  patchTls(transport as never);
  patchTls(transport as never); // has no further effect
  return { transport, socket, calls };
}

Deno.test("tls: the socket pauses from the end of the first line until it has handlers", () => {
  const { transport, socket, calls } = correctedTransport();
  transport.peekInfo();
  for (const text of ["INFO", "\r\n"]) {
    socket.emit("data", new TextEncoder().encode(text));
  }
  transport.setupHandlers();
  assertEquals(calls, ["peek", "pause", "set up", "resume"]);
});

Deno.test("tls: a handshake with a certificate gives its socket", async () => {
  const { transport, socket } = correctedTransport();
  assertStrictEquals(await transport.startTLS(), socket);
});

Deno.test("tls: a handshake without a certificate fails with the socket's error", async () => {
  const { transport } = correctedTransport(null);
  await assertRejects(() => transport.startTLS(), Error, "unknown issuer");
});
