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
  const { peekInfo, startTLS, setupHandlers } = prototype;

  // In Deno 2.7, the socket's next read would take the server's part of the handshake.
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

  prototype.startTLS = async function (this: Transport) {
    // For an IP address, the client would look for "localhost" in the certificate.
    const name = this.tlsName === "" &&
      { host: this.socket.remoteAddress, servername: undefined };
    this.options = { ...this.options, tls: { ...name, ...this.options.tls } };
    const socket = await startTLS.call(this);
    if (Object.keys(socket.getPeerCertificate() ?? {}).length > 0) {
      return socket;
    }
    // Deno 2.7 reports a refused certificate only when the socket is used.
    return await new Promise((_, reject) =>
      socket.on("error", reject).resume()
    );
  };
}
