/** Asks the handler of `gyre serve`, without a socket. */
import { Buffer } from "node:buffer";
import { readdirSync, readFileSync, statSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { answer } from "../../../lib/tools/report/pages/store_server.ts";

export function served(store: string, url: string, host = "localhost:8080") {
  const reply = { status: 0, type: "", bytes: Buffer.alloc(0) };
  const response = {
    writeHead(status: number, headers: Record<string, string>) {
      Object.assign(reply, { status, type: headers["content-type"] });
      return response;
    },
    end: (body: string | Uint8Array) => reply.bytes = Buffer.from(body),
  };
  const request = { url, headers: { host } } as IncomingMessage;
  answer(store, request, response as unknown as ServerResponse);
  return { ...reply, body: reply.bytes.toString() };
}

/** Returns the data of a report's player as JSON, or "" for any other text. */
export function recordingIn(html: string): string {
  const [, data] = /id="recording">([^<]+)/.exec(html) ?? [];
  return data ? gunzipSync(Buffer.from(data, "base64")).toString() : "";
}

/** Lists the paths in a store, also those through links such as `latest`. */
export function pathsIn(store: string, folder = ""): string[] {
  return readdirSync(join(store, folder)).flatMap((name) => {
    const path = `${folder}/${name}`;
    const isFolder = statSync(join(store, path)).isDirectory();
    return isFolder ? [path, ...pathsIn(store, path)] : [path];
  });
}

/** Returns the response to each path of a store in several spellings, with the data of its player. */
export function everyResponse(store: string): Map<string, string> {
  const encode = (letter: string) => `%${letter.charCodeAt(0).toString(16)}`;
  const urls = pathsIn(store).flatMap((path) => [
    path,
    `${path}?files`,
    `/.${path}/`,
    path.toUpperCase(),
    path.replace(/[a-z.]/g, encode),
  ]);
  return new Map(["/", ...urls].map((url) => {
    const { body } = served(store, url);
    return [url, body + recordingIn(body)];
  }));
}

/** Returns each response of the server, and each stored report and table, with the data of its player. */
export function sharedFiles(store: string): Map<string, string> {
  const paths = pathsIn(store).filter((path) => !/latest|current/.test(path));
  const responses = ["/", ...paths]
    .map((path) => [`served ${path}`, served(store, path).body] as const);
  const stored = paths.filter((path) => /index\.html$|^\/tables\//.test(path))
    .map((path) => [path, readFileSync(store + path, "utf8")] as const);
  return new Map(
    [...responses, ...stored]
      .map(([name, text]) => [name, text + recordingIn(text)]),
  );
}
