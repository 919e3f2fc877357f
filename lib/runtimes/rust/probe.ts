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
import { leakyLibrary } from "./leaky_library.ts";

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

/// A call in the user's code, or in a crate. Its path is that of the function, such as "tokio::spawn".
struct Frame<'a> { path: String, file: &'a str, line: &'a str, dependency: Option<&'a str> }

/// Returns the frames of a printed backtrace, innermost first, without those of the standard library.
fn frames_of(text: &str) -> Vec<Frame<'_>> {
    text.lines().zip(text.lines().skip(1)).filter_map(|(call, place)| {
        let mut parts = place.trim().strip_prefix("at ")?.rsplitn(3, ':').skip(1);
        let (line, file) = (parts.next()?, parts.next()?);
        let is_standard = ["/rustc/", "/rust/deps/", "/rustlib/"].iter().any(|one| file.contains(one));
        let symbol = call.split_once(": ").map_or(call, |(_, symbol)| symbol).trim();
        (file.ends_with(".rs") && !is_standard).then(|| Frame { path: path_of(symbol), file, line, dependency: crate_of(file) })
    }).collect()
}

/// Removes the type arguments and closures from a symbol such as "<app::Node<T>>::call::{{closure}}".
fn path_of(symbol: &str) -> String {
    let mut depth = 0usize;
    let plain: String = symbol.replace("->", "").trim_start_matches('<').chars().filter(|&one| {
        depth = match one { '<' => depth + 1, '>' => depth.saturating_sub(1), _ => depth };
        depth == 0 && one != '>'
    }).collect();
    plain.split("::").filter(|name| !name.is_empty() && !name.starts_with('{')).collect::<Vec<_>>().join("::")
}

/// Cargo keeps a crate in "registry/src/INDEX/NAME-1.2.3", or in "git/checkouts/NAME-HASH".
fn crate_of(file: &str) -> Option<&str> {
    let folder = match file.split_once("/registry/src/") {
        Some((_, rest)) => rest.split('/').nth(1)?.split('.').next()?,
        None => file.split_once("/git/checkouts/")?.1.split('/').next()?,
    };
    Some(folder.rsplit_once('-')?.0)
}

/// Returns the function's name, after its type if it is a method.
fn name_of(path: &str) -> String {
    match path.rsplit("::").collect::<Vec<_>>()[..] {
        [name, owner, ..] if owner.starts_with(char::is_uppercase) => format!("{owner}::{name}"),
        ref names => names[0].to_string(),
    }
}

/// Returns the fields of a site, from FILE to DEPENDENCY.
fn site_of(trace: &Backtrace) -> String {
    let text = trace.to_string();
    let frames = frames_of(&text);
    let own = frames.iter().position(|frame| frame.dependency.is_none());
    let inner = &frames[..own.unwrap_or(frames.len())];
    let is_task = inner.first().is_some_and(|frame| frame.path == "tokio::runtime::task::core::Cell::new");
    // Only these two functions of maelstrom-node allocate its table of calls and the entries.
    let leaky: Vec<_> = inner.iter().filter(|frame| frame.dependency == Some("maelstrom-node") && frame.path.starts_with("maelstrom::")).collect();
    let is_entry = leaky.first().is_some_and(|frame| frame.path == "maelstrom::rpc::rpc" || frame.path.ends_with("::insert_rpc_sender"));
    let (called, calls) = match (is_entry, own) {
        (true, _) => (leaky.last().copied(), leaky[leaky.len() - 1].path.clone()),
        (false, Some(_)) => (inner.last(), inner.last().map_or(String::new(), |frame| name_of(&frame.path))),
        (false, None) => (inner.first(), String::new()),
    };
    let Some(Frame { file, line, .. }) = own.map(|at| &frames[at]).or(called) else { return String::new() };
    let dependency = called.and_then(|frame| frame.dependency).unwrap_or("");
    format!("{file}\\t{line}\\t\\t{calls}\\t{}\\t{dependency}", if is_task { "task" } else { "" })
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
        // The user's own allocator comes first. The probe then sees no memory, and stays silent.
        LD_PRELOAD: `${env["LD_PRELOAD"] ?? ""} ${library}`,
      };
  },
  leakyLibrary,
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
