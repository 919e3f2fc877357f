/** The library for ZIP files. */
// The specifier is complete, because projects that link to Gyre don't have its
// import map. The build for browsers doesn't load `node:worker_threads`.
export { unzipSync, zipSync } from "npm:fflate@0.8.4/browser";
