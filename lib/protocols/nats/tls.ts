/**
 * Makes the TLS upgrade of the NATS client library work in Deno 2.7. The library
 * offers no options for these fixes.
 */
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";

/** The members of the library's `NodeTransport` class that the patches use. */
interface Transport {
  socket: Socket;
  /** Reads the server's first line, which says whether it uses TLS. */
  peekInfo(): Promise<unknown>;
  startTLS(): Promise<TLSSocket>;
  /** Begins to read messages. */
  setupHandlers(): void;
}

const NEWLINE = "\n".charCodeAt(0);

const patchedPrototypes = new WeakSet<Transport>();

/** Patches the transport's prototype. Repeated calls have no effect. */
export function patchTls(prototype: Transport): void {
  if (patchedPrototypes.has(prototype)) return;
  patchedPrototypes.add(prototype);
  pauseBeforeHandshake(prototype);
  patchCertificateCheck(prototype);
}

/**
 * Pauses the socket after the server's first line. Otherwise, in Deno 2.7, the
 * plain socket would consume the server's TLS handshake bytes.
 */
function pauseBeforeHandshake(prototype: Transport): void {
  const { peekInfo, setupHandlers } = prototype;
  prototype.peekInfo = function (this: Transport) {
    this.socket.prependListener("data", (bytes: Uint8Array) => {
      if (bytes.includes(NEWLINE)) this.socket.pause();
    });
    return peekInfo.call(this);
  };
  prototype.setupHandlers = function (this: Transport) {
    setupHandlers.call(this);
    this.socket.resume();
  };
}

/** Makes `startTLS` reject if the certificate can't be verified. */
function patchCertificateCheck(prototype: Transport): void {
  const { startTLS } = prototype;
  prototype.startTLS = async function (this: Transport) {
    const socket = await startTLS.call(this);
    // If Deno 2.7 rejects the certificate, it returns a socket without one, and
    // emits the error only once the socket is read.
    const certificate = socket.getPeerCertificate() ?? {};
    const hasCertificate = Object.keys(certificate).length > 0;
    if (hasCertificate) return socket;
    return await new Promise<never>((_, reject) =>
      socket.on("error", reject).resume()
    );
  };
}
