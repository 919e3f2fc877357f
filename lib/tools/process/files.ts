/** Reads, writes and packs sets of files. */
import { Buffer } from "node:buffer";
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";

/** The contents of files, by relative path with slashes. */
export type Files = Map<string, Buffer>;

/** Reads files and folders below `root`, and skips missing ones. */
export function readFiles(root: string, paths: readonly string[]): Files {
  const files: Files = new Map();
  const add = (path: string): void => {
    const full = join(root, path);
    const stats = statSync(full, { throwIfNoEntry: false });
    if (stats?.isDirectory()) {
      for (const name of readdirSync(full).sort()) add(`${path}/${name}`);
    } else if (stats !== undefined) files.set(path, readFileSync(full));
  };
  for (const path of paths) add(path.replace(/\/$/, ""));
  return files;
}

/**
 * Writes files below `root`. Scripts that start with `#!` become executable.
 */
export function writeFiles(root: string, files: Files): void {
  for (const [path, bytes] of files) {
    const file = join(root, path);
    const mode = bytes.toString("latin1", 0, 2) === "#!" ? 0o755 : 0o644;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, bytes, { mode });
  }
}

/**
 * Serializes files as gzipped JSON. Latin-1 maps each byte to one character.
 */
export function pack(files: Files): Buffer {
  const entries = [...files]
    .map(([path, bytes]) => [path, bytes.toString("latin1")]);
  return gzipSync(JSON.stringify(entries));
}

/** Restores the files that {@linkcode pack} has serialized. */
export function unpack(asset: Uint8Array): Files {
  const entries: [string, string][] = JSON.parse(gunzipSync(asset).toString());
  return new Map(
    entries.map(([path, text]) => [path, Buffer.from(text, "latin1")]),
  );
}
