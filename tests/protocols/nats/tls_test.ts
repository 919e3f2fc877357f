import { assertEquals, assertRejects, assertStrictEquals } from "@std/assert";
import { EventEmitter } from "node:events";
import { patchTls } from "../../../lib/protocols/nats/tls.ts";

function correctedTransport(
  tlsName: string,
  certificate: object | null = { subject: "a" },
) {
  const calls: string[] = [];
  const socket = Object.assign(new EventEmitter(), {
    remoteAddress: "127.0.0.1",
    pause: () => calls.push("pause"),
    resume() {
      calls.push("resume");
      if (!certificate) socket.emit("error", new Error("unknown issuer"));
    },
    getPeerCertificate: () => certificate,
  });
  const transport = {
    socket,
    tlsName,
    options: { tls: { ca: "x" } as object },
    peekInfo: () => calls.push("peek"),
    setupHandlers: () => calls.push("set up"),
    startTLS: () => Promise.resolve(socket),
  };
  patchTls(transport as never);
  patchTls(transport as never); // has no further effect
  return { transport, socket, calls };
}

Deno.test("tls: the socket pauses from the end of the first line until it has handlers", () => {
  const { transport, socket, calls } = correctedTransport("host");
  transport.peekInfo();
  for (const text of ["INFO", "\r\n"]) {
    socket.emit("data", new TextEncoder().encode(text));
  }
  transport.setupHandlers();
  assertEquals(calls, ["peek", "pause", "set up", "resume"]);
});

Deno.test("tls: without a host name, the certificate must name the IP address", async () => {
  async function optionsFor(name: string) {
    const { transport, socket } = correctedTransport(name);
    assertStrictEquals(await transport.startTLS(), socket);
    return transport.options.tls;
  }
  assertEquals(await optionsFor("host"), { ca: "x" });
  assertEquals(await optionsFor(""), {
    ca: "x",
    host: "127.0.0.1",
    servername: undefined,
  });
});

Deno.test("tls: a handshake without a certificate fails with the socket's error", async () => {
  const { transport } = correctedTransport("host", null);
  await assertRejects(() => transport.startTLS(), Error, "unknown issuer");
});
