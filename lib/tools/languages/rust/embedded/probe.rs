//! The probe for Rust: a shared library that the program's allocator calls. The library has its
//! own copy of `std`, so it neither calls that allocator again, nor waits for a lock that the
//! program holds. lib/tools/languages/shared/probe.ts describes the protocol.

use std::{
    backtrace::Backtrace,
    collections::BTreeMap,
    io::Write,
    sync::{Mutex, Once},
};

const POLL_MS: u64 = 500;

type Stack = [usize; 24];

/// The allocations with one stack. Its site is looked up when a report first needs it.
struct Group {
    trace: Backtrace,
    site: Option<String>,
    objects: usize,
    bytes: usize,
}

struct Heap {
    /// The group and the size of the allocation at each address.
    live: BTreeMap<usize, (usize, usize)>,
    /// The group of each stack, as an index into `groups`.
    ids: BTreeMap<Stack, usize>,
    groups: Vec<Group>,
}

static HEAP: Mutex<Heap> = Mutex::new(Heap {
    live: BTreeMap::new(),
    ids: BTreeMap::new(),
    groups: Vec::new(),
});

/// Blocks all signals during a step. A new thread inherits that. Otherwise it would get the signals
/// that the program blocks in its own threads, and they would end the process.
#[cfg(unix)]
fn without_signals(step: impl FnOnce()) {
    /// This has room for the set of any system.
    type Signals = [u64; 16];
    const SIG_SETMASK: i32 = if cfg!(target_os = "linux") { 2 } else { 3 };
    extern "C" {
        fn pthread_sigmask(how: i32, new: &Signals, old: Option<&mut Signals>) -> i32;
    }
    let mut blocked = Signals::default();
    unsafe { pthread_sigmask(SIG_SETMASK, &[u64::MAX; 16], Some(&mut blocked)) };
    step();
    unsafe { pthread_sigmask(SIG_SETMASK, &blocked, None) };
}

#[cfg(windows)]
fn without_signals(step: impl FnOnce()) {
    step()
}

/// Records an allocation. A size of 0 means that the memory is being freed.
#[no_mangle]
extern "C" fn gyre_count(address: usize, size: usize) {
    static START: Once = Once::new();
    START.call_once(|| without_signals(|| drop(std::thread::spawn(watch))));
    let Heap { live, ids, groups } = &mut *HEAP.lock().unwrap();
    if size > 0 {
        let id = *ids.entry(stack()).or_insert_with(|| {
            groups.push(Group {
                trace: Backtrace::force_capture(),
                site: None,
                objects: 0,
                bytes: 0,
            });
            groups.len() - 1
        });
        groups[id].objects += 1;
        groups[id].bytes += size;
        live.insert(address, (id, size));
    } else if let Some((id, size)) = live.remove(&address) {
        groups[id].objects -= 1;
        groups[id].bytes -= size;
    }
}

#[cfg(unix)]
fn stack() -> Stack {
    type Slots<'a> = std::slice::IterMut<'a, usize>;
    // The unwinder only passes the pointer to the slots on, so their layout doesn't matter.
    #[allow(improper_ctypes)]
    extern "C" {
        fn _Unwind_Backtrace(
            visit: extern "C" fn(usize, &mut Slots) -> i32,
            slots: &mut Slots,
        ) -> i32;
        fn _Unwind_GetIP(frame: usize) -> usize;
    }
    extern "C" fn visit(frame: usize, slots: &mut Slots) -> i32 {
        slots
            .next()
            .map(|slot| *slot = unsafe { _Unwind_GetIP(frame) })
            .is_none() as i32
    }
    let mut stack = Stack::default();
    unsafe { _Unwind_Backtrace(visit, &mut stack.iter_mut()) };
    stack
}

#[cfg(windows)]
fn stack() -> Stack {
    extern "system" {
        fn RtlCaptureStackBackTrace(
            skipped: u32,
            count: u32,
            stack: &mut Stack,
            hash: usize,
        ) -> u16;
    }
    let mut stack = Stack::default();
    unsafe { RtlCaptureStackBackTrace(0, stack.len() as u32, &mut stack, 0) };
    stack
}

/// A call in the user's code, or in a crate. Its path is that of the function, such as
/// "tokio::spawn".
struct Frame<'a> {
    path: String,
    file: &'a str,
    line: &'a str,
    dependency: Option<&'a str>,
}

/// Returns the frames of a printed backtrace, innermost first, without those of the standard
/// library.
fn frames_of(text: &str) -> Vec<Frame<'_>> {
    text.lines()
        .zip(text.lines().skip(1))
        .filter_map(|(call, place)| {
            // A column follows the line, except with MSVC.
            let place = place.trim().strip_prefix("at ")?;
            let (file, numbers) = place.split_at(place.rfind(".rs:")? + ".rs".len());
            let line = numbers.split(':').nth(1)?;
            let symbol = call
                .split_once(": ")
                .map_or(call, |(_, symbol)| symbol)
                .trim();
            (!is_standard(file)).then(|| Frame {
                path: path_of(symbol),
                file,
                line,
                dependency: crate_of(file),
            })
        })
        .collect()
}

/// Whether a file belongs to the standard library, or to a crate inside it, such as hashbrown.
fn is_standard(file: &str) -> bool {
    // A crate that the user's Cargo has downloaded is below "registry/src".
    let is_built_in_crate = file.starts_with("/cargo/registry/") && crate_of(file).is_none();
    let folders = ["/rustc/", "/rust/deps/", "/rustlib/"];
    is_built_in_crate || folders.iter().any(|folder| file.contains(folder))
}

/// Removes the type arguments and closures from a symbol such as
/// "<app::Node<T>>::call::{{closure}}". MSVC writes "closure$0".
fn path_of(symbol: &str) -> String {
    let mut depth = 0usize;
    let plain: String = symbol
        .replace("->", "")
        .trim_start_matches('<')
        .chars()
        .filter(|&one| {
            depth = match one {
                '<' => depth + 1,
                '>' => depth.saturating_sub(1),
                _ => depth,
            };
            depth == 0 && one != '>'
        })
        .collect();
    plain
        .split("::")
        .filter(|name| !name.is_empty() && !name.contains(['{', '$']))
        .collect::<Vec<_>>()
        .join("::")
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
    let text = trace.to_string().replace(std::path::MAIN_SEPARATOR, "/");
    let frames = frames_of(&text);
    let own = frames.iter().position(|frame| frame.dependency.is_none());
    let inner = &frames[..own.unwrap_or(frames.len())];
    let is_task = inner
        .first()
        .is_some_and(|frame| frame.path == "tokio::runtime::task::core::Cell::new");
    // Only these two functions of maelstrom-node allocate its table of calls and the entries.
    let leaky: Vec<_> = inner
        .iter()
        .filter(|frame| {
            frame.dependency == Some("maelstrom-node") && frame.path.starts_with("maelstrom::")
        })
        .collect();
    let is_entry = leaky.first().is_some_and(|frame| {
        frame.path == "maelstrom::rpc::rpc" || frame.path.ends_with("::insert_rpc_sender")
    });
    let (called, calls) = match (is_entry, own) {
        // call_async has returned by then: it only spawns the future that adds the entry.
        (true, None) if leaky[leaky.len() - 1].path == "maelstrom::rpc::rpc" => (
            leaky.last().copied(),
            "maelstrom::runtime::Runtime::call_async".into(),
        ),
        (true, _) => (leaky.last().copied(), leaky[leaky.len() - 1].path.clone()),
        (false, Some(_)) => (
            inner.last(),
            inner
                .last()
                .map_or(String::new(), |frame| name_of(&frame.path)),
        ),
        (false, None) => (inner.first(), String::new()),
    };
    let Some(Frame {
        file, line, path, ..
    }) = own.map(|at| &frames[at]).or(called)
    else {
        return String::new();
    };
    let dependency = called.and_then(|frame| frame.dependency).unwrap_or("");
    let name = if is_entry && own.is_none() {
        name_of(path)
    } else {
        String::new()
    };
    format!(
        "{file}\t{line}\t{name}\t{calls}\t{}\t{dependency}",
        if is_task { "task" } else { "" }
    )
}

fn report(heap: &mut Heap) {
    for Group {
        trace,
        site,
        objects,
        bytes,
    } in heap.groups.iter_mut().filter(|one| one.objects > 0)
    {
        let site = site.get_or_insert_with(|| site_of(trace));
        if !site.is_empty() {
            let _ = std::io::stderr()
                .write_all(format!("gyre-probe\t{objects}\t{bytes}\t{site}\n").as_bytes());
        }
    }
    // A program without debug information has no sites, and so no probe.
    if heap
        .groups
        .iter()
        .any(|one| one.site.as_ref().is_some_and(|site| !site.is_empty()))
    {
        let _ = std::io::stderr().write_all(b"gyre-probe\tend\tRust\n");
    }
}

fn watch() {
    let Some(path) = std::env::var_os("GYRE_PROBE") else {
        return;
    };
    let mut done = 0;
    loop {
        std::thread::sleep(std::time::Duration::from_millis(POLL_MS));
        let asked = std::fs::metadata(&path).map_or(0, |file| file.len());
        if asked > std::mem::replace(&mut done, asked) {
            report(&mut HEAP.lock().unwrap())
        }
    }
}
