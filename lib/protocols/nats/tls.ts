/** Corrects how the NATS client upgrades a connection to TLS. The client has no options for this. */
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";

/** The parts of the client's class `NodeTransport` that the corrections need. */
export interface Transport {
  socket: Socket;
  /** The server's host name; empty if it was given as an IP address. */
  tlsName: string;
  options: { tls?: object | null };
  /** Reads the server's first line, which says whether it uses TLS. */
  peekInfo(): Promise<unknown>;
  startTLS(): Promise<TLSSocket>;
  /** Begins to read messages. */
  setupHandlers(): void;
}

const corrected = new WeakSet<Transport>();

/** Corrects the prototype of the client's transport, once. */
export function correctTls(prototype: Transport): void {
  if (corrected.has(prototype)) return;
  corrected.add(prototype);
  pauseBeforeHandshake(prototype);
  checkCertificates(prototype);
}

/**
 * Pauses the socket after the server's first line. In Deno 2.7, its next read would
 * otherwise take the server's part of the handshake.
 */
function pauseBeforeHandshake(prototype: Transport): void {
  const { peekInfo, setupHandlers } = prototype;
  prototype.peekInfo = function (this: Transport) {
    this.socket.prependListener("data", (bytes: Uint8Array) => {
      if (bytes.includes("\n".charCodeAt(0))) this.socket.pause();
    });
    return peekInfo.call(this);
  };
  prototype.setupHandlers = function (this: Transport) {
    setupHandlers.call(this);
    this.socket.resume();
  };
}

/** Checks the certificate against the right address, and fails at once if it is refused. */
function checkCertificates(prototype: Transport): void {
  const { startTLS } = prototype;
  prototype.startTLS = async function (this: Transport) {
    // For an IP address, the client would look for "localhost" in the certificate.
    const isIpAddress = this.tlsName === "";
    const name = isIpAddress
      ? { host: this.socket.remoteAddress, servername: undefined }
      : {};
    this.options = { ...this.options, tls: { ...name, ...this.options.tls } };
    const socket = await startTLS.call(this);
    const certificate = socket.getPeerCertificate() ?? {};
    const isAccepted = Object.keys(certificate).length > 0;
    if (isAccepted) return socket;
    // Deno 2.7 reports a refused certificate only when the socket is used.
    return await new Promise((_, reject) =>
      socket.on("error", reject).resume()
    );
  };
}
