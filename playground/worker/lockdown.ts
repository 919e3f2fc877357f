/** Removes access to the network and to storage from the worker, which runs a user's code. */

/**
 * The globals that give access to the world outside the worker. The page's
 * security policy blocks most of them as well.
 */
const WAYS_OUT = [
  "postMessage",
  "close",
  "importScripts",
  "fetch",
  "XMLHttpRequest",
  "WebSocket",
  "WebSocketStream",
  "WebTransport",
  "EventSource",
  "RTCPeerConnection",
  "Worker",
  "SharedWorker",
  "BroadcastChannel",
  "indexedDB",
  "IDBFactory",
  "caches",
  "CacheStorage",
  "navigator",
  "onmessage",
];

/** Permanently removes the globals in `WAYS_OUT` from a global object. */
export function lockDown(globalObject: object): void {
  // Browsers define most globals on the prototypes of the global object.
  let scope: object | null = globalObject;
  while (scope !== null && scope !== Object.prototype) {
    for (const name of WAYS_OUT) {
      delete (scope as Record<string, unknown>)[name];
    }
    scope = Object.getPrototypeOf(scope);
  }
  // These two can't be deleted, because other event targets such as AbortSignal
  // inherit them too. So shadow them on the global object.
  for (const name of ["addEventListener", "removeEventListener"]) {
    Object.defineProperty(globalObject, name, { value: undefined });
  }
}
