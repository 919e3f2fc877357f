/** The probe for Rust: a shared library that takes the place of `malloc` in glibc. */
import {
  existsSync,
  realpathSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { Probe, Source } from "../runtime.ts";
import { workFolder } from "../shared/cache.ts";
import { PROBE_MARK, PROBE_POLL_MS, PROBE_VARIABLE } from "../shared/probe.ts";
import { BuildFailure, runToolSync } from "../shared/toolchain.ts";
import { compiler } from "./build.ts";

const SOURCE = `
use std::{backtrace::Backtrace, cell::Cell, collections::BTreeMap, io::Write};
use std::sync::{atomic::{AtomicBool, Ordering::Relaxed}, Mutex};

type Stack = ([usize; 24], usize);
/// The allocations with one stack. Its site is looked up when a report first needs it.
struct Group { trace: Backtrace, site: Option<String>, objects: usize, bytes: usize }
struct Heap { live: BTreeMap<usize, (usize, usize)>, ids: BTreeMap<Stack, usize>, groups: Vec<Group> }

static HEAP: Mutex<Heap> = Mutex::new(Heap { live: BTreeMap::new(), ids: BTreeMap::new(), groups: Vec::new() });
static IS_ON: AtomicBool = AtomicBool::new(false);
thread_local!(static IN_PROBE: Cell<bool> = const { Cell::new(false) });

extern "C" {
    fn __libc_malloc(size: usize) -> usize;
    fn __libc_calloc(count: usize, size: usize) -> usize;
    fn __libc_realloc(old: usize, size: usize) -> usize;
    fn __libc_memalign(align: usize, size: usize) -> usize;
    fn __libc_free(old: usize);
    fn _Unwind_Backtrace(visit: extern "C" fn(usize, &mut Stack) -> i32, stack: &mut Stack) -> i32;
    fn _Unwind_GetIP(frame: usize) -> usize;
}

extern "C" fn visit(frame: usize, (addresses, length): &mut Stack) -> i32 {
    addresses[*length] = unsafe { _Unwind_GetIP(frame) };
    *length += 1;
    (*length == addresses.len()) as i32
}

fn with_heap(change: impl FnOnce(&mut Heap)) {
    if IS_ON.load(Relaxed) && !IN_PROBE.with(|flag| flag.replace(true)) {
        change(&mut HEAP.lock().unwrap());
        IN_PROBE.with(|flag| flag.set(false));
    }
}

fn record(new: usize, size: usize) -> usize {
    with_heap(|Heap { live, ids, groups }| {
        let mut stack = ([0; 24], 0);
        unsafe { _Unwind_Backtrace(visit, &mut stack) };
        let id = *ids.entry(stack).or_insert_with(|| {
            groups.push(Group { trace: Backtrace::force_capture(), site: None, objects: 0, bytes: 0 });
            groups.len() - 1
        });
        groups[id].objects += 1;
        groups[id].bytes += size;
        live.insert(new, (id, size));
    });
    new
}

fn forget(old: usize) -> usize {
    with_heap(|heap| if let Some((id, size)) = heap.live.remove(&old) {
        heap.groups[id].objects -= 1;
        heap.groups[id].bytes -= size;
    });
    old
}

#[no_mangle] unsafe extern "C" fn malloc(size: usize) -> usize { record(__libc_malloc(size), size) }
#[no_mangle] unsafe extern "C" fn calloc(count: usize, size: usize) -> usize { record(__libc_calloc(count, size), count * size) }
#[no_mangle] unsafe extern "C" fn realloc(old: usize, size: usize) -> usize { record(__libc_realloc(forget(old), size), size) }
#[no_mangle] unsafe extern "C" fn free(old: usize) { __libc_free(forget(old)) }
#[no_mangle] unsafe extern "C" fn posix_memalign(new: &mut usize, align: usize, size: usize) -> i32 {
    *new = record(__libc_memalign(align, size), size);
    if *new == 0 { 12 } else { 0 }
}

fn site_of(trace: &Backtrace) -> String {
    let text = trace.to_string();
    let places: Vec<_> = text.lines().filter_map(|line| line.trim().strip_prefix("at "))
        .filter(|place| place.contains(".rs:") && !["/rustc/", "/rust/deps/", "/rustlib/"].iter().any(|one| place.contains(one)))
        .collect();
    let is_own = |place: &&&str| !["/registry/src/", "/git/checkouts/"].iter().any(|one| place.contains(one));
    let place = places.iter().find(is_own).or(places.first()).and_then(|place| place.rsplit_once(".rs:"));
    place.map_or(String::new(), |(file, rest)| format!("{file}.rs\\t{}", rest.split(':').next().unwrap()))
}

fn report(heap: &mut Heap) {
    for Group { trace, site, objects, bytes } in heap.groups.iter_mut().filter(|one| one.objects > 0) {
        let site = site.get_or_insert_with(|| site_of(trace));
        if !site.is_empty() {
            let _ = std::io::stderr().write_all(format!("${PROBE_MARK}{objects}\\t{bytes}\\t{site}\\n").as_bytes());
        }
    }
    // A program with another allocator has no sites, and so no probe.
    if heap.groups.iter().any(|one| one.site.as_ref().is_some_and(|site| !site.is_empty())) {
        let _ = std::io::stderr().write_all(b"${PROBE_MARK}end\\tRust\\n");
    }
}

#[used]
#[link_section = ".init_array"]
static START: extern "C" fn() = start;

extern "C" fn start() {
    // The shell that starts a node loads this library, too.
    if std::env::current_exe().ok() != std::env::var_os("GYRE_PROBED").map(Into::into) { return }
    let path = std::env::var_os("${PROBE_VARIABLE}").unwrap();
    std::thread::spawn(move || {
        let mut done = 0;
        loop {
            std::thread::sleep(std::time::Duration::from_millis(${PROBE_POLL_MS}));
            let asked = std::fs::metadata(&path).map_or(0, |file| file.len());
            if asked > std::mem::replace(&mut done, asked) { with_heap(report) }
        }
    });
    IS_ON.store(true, Relaxed);
}
`;

export const probe: Probe = {
  install(folder, { bin, source }) {
    const library = source?.compiler === compiler &&
      process.platform === "linux" && libraryFor(source, folder);
    return (env) =>
      !library ? env : {
        ...env,
        GYRE_PROBED: realpathSync(bin),
        LD_PRELOAD: `${library} ${env["LD_PRELOAD"] ?? ""}`,
      };
  },
};

/** Builds the library once, and links to it from a path without spaces. A system without glibc gets none. */
function libraryFor(source: Source, folder: string): string | undefined {
  const cached = join(workFolder("cargo", SOURCE), "probe.so");
  const [file, link] = [join(folder, "probe.rs"), join(folder, "probe.so")];
  if (!existsSync(cached)) {
    const draft = `${cached}.${process.pid}`;
    const flags = ["-O", "--edition=2021", "--crate-type=cdylib", "-o", draft];
    writeFileSync(file, SOURCE);
    try {
      runToolSync(source, ["rustc", ...flags, file]);
    } catch (error) {
      if (error instanceof BuildFailure) return undefined;
      throw error;
    }
    renameSync(draft, cached);
  }
  symlinkSync(cached, link);
  return link;
}
