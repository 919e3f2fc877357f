//! The standard library, and the observer for Gyre's tracer on Linux x86-64. This crate takes the
//! place of `std`, as allocator.rs does. It neither allocates nor locks after its start, because
//! the signal may interrupt any code. lib/tools/languages/rust/observer.ts reads its records.

pub use std::*;

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};

const SIGURG: i32 = 23;
const MAX_DEPTH: usize = 512;
/// The size of the log in bytes. Writes may fill only half of it.
const CAPACITY: usize = 1 << 29;

enum Kind {
    Write = 1,
    Thread,
    BlockedThread,
    BlockedReader,
    Counters,
    Copy,
    Exit,
}

/// Each record has its kind, two sizes, the addresses of a stack, and data. Numbers have 32 bits.
static mut LOG: [u8; CAPACITY] = [0; CAPACITY];
static USED: AtomicUsize = AtomicUsize::new(0);
/// The thread that has read stdin last.
static READER: AtomicUsize = AtomicUsize::new(0);
/// Counts are left out unless the stacks show each call that has not returned.
static OMITS_COUNTS: AtomicBool = AtomicBool::new(false);
static IS_ENDING: AtomicBool = AtomicBool::new(false);
static PATHS: sync::OnceLock<[String; 2]> = sync::OnceLock::new();

#[repr(C)]
struct Stack {
    depth: usize,
    is_complete: bool,
    addresses: [[u8; 4]; MAX_DEPTH],
}

extern "C" {
    static __ehdr_start: [u16; 9];
    fn __real_exit(code: i32) -> !;
    fn __real_memcpy(to: *mut u8, from: *const u8, size: usize) -> *mut u8;
    fn __real_read(fd: i32, bytes: *mut u8, size: usize) -> isize;
    fn __real_write(fd: i32, bytes: *const u8, size: usize) -> isize;
    fn __real_writev(fd: i32, parts: *const [usize; 2], count: i32) -> isize;
    fn _Unwind_Backtrace(
        visit: unsafe extern "C" fn(usize, &mut Stack) -> i32,
        stack: &mut Stack,
    ) -> i32;
    fn _Unwind_GetIPInfo(frame: usize, is_exact: &mut i32) -> usize;
    fn __llvm_profile_begin_counters() -> *const u8;
    fn __llvm_profile_end_counters() -> *const u8;
    fn sigaction(signal: i32, action: &[usize; 19], old: usize) -> i32;
    fn sigpending(signals: &mut [u64; 16]) -> i32;
    fn getauxval(kind: usize) -> i64;
    fn pthread_self() -> usize;
    fn kill(process: u32, signal: i32) -> i32;
    fn usleep(microseconds: u32) -> i32;
    fn _exit(code: i32) -> !;
}

#[used]
#[cfg_attr(target_os = "linux", link_section = ".init_array")]
static START: unsafe extern "C" fn() = start;

unsafe extern "C" fn start() {
    const SA_SIGINFO: usize = 4;
    let Ok(folder) = env::var("GYRE_REPORTS") else {
        return;
    };
    PATHS.get_or_init(|| ["json.log", "json"].map(|end| format!("{folder}/rust.{end}")));
    let mut action = [0; 19];
    (action[0], action[17]) = (on_signal as *const () as usize, SA_SIGINFO);
    sigaction(SIGURG, &action, 0);
    // The unwinder makes a system call when it is first used. Later, that could switch threads.
    stack();
}

/// Returns the thread's calls, as addresses in the program's file.
unsafe fn stack() -> Stack {
    unsafe extern "C" fn visit(frame: usize, stack: &mut Stack) -> i32 {
        const ET_DYN: u16 = 3;
        let is_moved = __ehdr_start[8] == ET_DYN;
        let base = if is_moved {
            __ehdr_start.as_ptr() as usize
        } else {
            0
        };
        let mut is_exact = 0;
        // A return address may belong to the next line, but the byte before it is part of the call.
        let address = _Unwind_GetIPInfo(frame, &mut is_exact) + is_exact as usize;
        if let Ok(address) = u32::try_from(address.wrapping_sub(base + 1)) {
            stack.addresses[stack.depth] = address.to_le_bytes();
            stack.depth += 1;
        }
        stack.is_complete = address == 0;
        (stack.depth == MAX_DEPTH) as i32
    }
    let mut stack = Stack {
        depth: 0,
        is_complete: false,
        addresses: [[0; 4]; MAX_DEPTH],
    };
    _Unwind_Backtrace(visit, &mut stack);
    OMITS_COUNTS.fetch_or(!stack.is_complete, SeqCst);
    stack
}

/// Adds a record with the thread's stack, and returns the room for its data.
unsafe fn record(kind: Kind, size: usize) -> *mut u8 {
    let Stack {
        depth, addresses, ..
    } = &stack();
    let at = USED.fetch_add(4 * (3 + depth) + size, SeqCst);
    let words: *mut [u8; 4] = ptr::addr_of_mut!(LOG).byte_add(at).cast();
    let header = [kind as u32, *depth as u32, size as u32].map(u32::to_le_bytes);
    words.copy_from(header.as_ptr(), 3);
    words.add(3).copy_from(addresses.as_ptr(), *depth);
    words.add(3 + depth).cast()
}

unsafe fn record_write(fd: i32, parts: *const [usize; 2], written: isize) -> isize {
    let size = written.max(0) as usize;
    if fd == 1 && USED.load(SeqCst) + size < CAPACITY / 2 {
        let (room, mut part, mut done) = (record(Kind::Write, size), parts, 0);
        while done < size {
            let [bytes, length] = *part;
            room.add(done)
                .copy_from(bytes as _, length.min(size - done));
            (part, done) = (part.add(1), done + length);
        }
    }
    written
}

#[no_mangle]
unsafe extern "C" fn __wrap_write(fd: i32, bytes: *const u8, size: usize) -> isize {
    // A loop that logs would reach Gyre's limit for logs before the signal gets to its thread.
    if fd == 2 && IS_ENDING.load(SeqCst) {
        usleep(1000);
    }
    record_write(fd, &[bytes as usize, size], __real_write(fd, bytes, size))
}

#[no_mangle]
unsafe extern "C" fn __wrap_writev(fd: i32, parts: *const [usize; 2], count: i32) -> isize {
    record_write(fd, parts, __real_writev(fd, parts, count))
}

/// Tokio's stdout only copies a message, and another thread writes it. So copies of JSON objects
/// are recorded, too. Their stacks tell which ones are Tokio's.
#[no_mangle]
unsafe extern "C" fn __wrap_memcpy(to: *mut u8, from: *const u8, size: usize) -> *mut u8 {
    let is_object = size > 2
        && matches!(
            slice::from_raw_parts(from, size),
            [b'{', b'"', .., b'}'] | [b'{', b'"', .., b'}', b'\n']
        );
    if is_object && USED.load(SeqCst) + size < CAPACITY / 2 {
        __real_memcpy(record(Kind::Copy, size), from, size);
    }
    __real_memcpy(to, from, size)
}

#[no_mangle]
unsafe extern "C" fn __wrap_read(fd: i32, bytes: *mut u8, size: usize) -> isize {
    if fd == 0 {
        READER.store(pthread_self(), SeqCst);
    }
    __real_read(fd, bytes, size)
}

/// The report has no counts, because waiting for the stacks of other threads would delay the exit.
#[no_mangle]
unsafe extern "C" fn __wrap_exit(code: i32) -> ! {
    record(Kind::Exit, 0);
    write_report();
    __real_exit(code)
}

/// The ABI "C-unwind" would be right, but programs with `panic = "abort"` refuse it. Rust's own uses
/// the same registers here.
#[no_mangle]
#[allow(non_snake_case)]
unsafe fn __wrap__Unwind_RaiseException(panic: usize) -> i32 {
    extern "Rust" {
        fn __real__Unwind_RaiseException(panic: usize) -> i32;
    }
    OMITS_COUNTS.store(true, SeqCst);
    __real__Unwind_RaiseException(panic)
}

/// LLVM's own function would create a profile in the user's folder.
#[no_mangle]
extern "C" fn __wrap___llvm_profile_initialize() {}

/// Each thread records its stack, passes the signal on, and stays here, where it blocks the signal.
/// So the signal remains pending once all threads have arrived.
unsafe extern "C" fn on_signal(_: i32, _: usize, context: *mut [i64; 22]) {
    const AT_SYSINFO_EHDR: usize = 33;
    const EINTR: i64 = 4;
    let [.., r10, _, _, _, _, _, rdi, rsi, _, _, _, rax, _, rsp, rip] = *context;
    // Gyre's clock function has no unwind table, so the stack must start at its caller.
    if rip >> 12 == getauxval(AT_SYSINFO_EHDR) >> 12 {
        ((*context)[20], (*context)[21]) = (rsp + 8, *(rsp as *const i64));
    }
    // The operations 0 and 9 wait for a futex, and 0x180 are their flags.
    let (address, operation, timeout, result) = (rdi, rsi as i32, r10, rax);
    let is_futex = address > 4096 && matches!(operation & !0x180, 0 | 9);
    let is_blocked = result == -EINTR && timeout == 0 && is_futex;
    let kind = match is_blocked {
        true if READER.load(SeqCst) == pthread_self() => Kind::BlockedReader,
        true => Kind::BlockedThread,
        false => Kind::Thread,
    };
    record(kind, 0);
    let is_first = !IS_ENDING.swap(true, SeqCst);
    kill(process::id(), SIGURG);
    if !is_first {
        thread::sleep(time::Duration::from_secs(60));
    }
    let has_all_threads = (0..10).any(|_| {
        thread::sleep(time::Duration::from_millis(100));
        let mut pending = [0; 16];
        sigpending(&mut pending);
        pending[0] & (1 << (SIGURG - 1)) != 0
    });
    if cfg!(feature = "counts") && has_all_threads && !OMITS_COUNTS.load(SeqCst) {
        let counters = __llvm_profile_begin_counters();
        let size = __llvm_profile_end_counters() as usize - counters as usize;
        __real_memcpy(record(Kind::Counters, size), counters, size);
    }
    write_report();
    _exit(0)
}

unsafe fn write_report() {
    let Some([log, report]) = PATHS.get() else {
        return;
    };
    let records = slice::from_raw_parts(ptr::addr_of!(LOG).cast::<u8>(), USED.load(SeqCst));
    let _ = fs::write(log, records).and_then(|_| fs::write(report, r#"{"runtime":"Rust"}"#));
}
