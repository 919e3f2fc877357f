/**
 * The library that decodes source maps. The npm package has this file as a
 * bundle, so that it needs no other package.
 */
// The specifier is complete, because projects that link to Gyre don't have its
// import map.
export { decode } from "npm:@jridgewell/sourcemap-codec@1.6.0";
