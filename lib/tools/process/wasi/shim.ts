/** The WASI library. */
// The specifier is complete, because projects that link to Gyre don't have its
// import map.
export {
  Directory,
  Fd,
  File,
  Inode,
  OpenFile,
  PreopenDirectory,
  WASI,
  wasi,
  WASIProcExit,
} from "npm:@bjorn3/browser_wasi_shim@0.4.2";
