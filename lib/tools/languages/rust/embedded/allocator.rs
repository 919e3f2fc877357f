//! The standard library, and a global allocator that tells the probe about each allocation.
//! The compiler links only the crates that a program names. Every program names `std`, so this
//! crate takes its place.

pub use std::*;

type Count = extern "C" fn(address: *mut u8, size: usize);

#[cfg(unix)]
unsafe fn load() -> Option<Count> {
    extern "C" {
        fn dlopen(path: *const u8, flags: i32) -> usize;
        fn dlsym(library: usize, name: *const u8) -> Option<Count>;
    }
    // A static program has no loader, and dlopen would crash it.
    #[cfg(target_os = "linux")]
    {
        extern "C" {
            fn getauxval(kind: usize) -> usize;
        }
        const AT_BASE: usize = 7;
        if getauxval(AT_BASE) == 0 {
            return None;
        }
    }
    const RTLD_NOW: i32 = 2;
    dlsym(
        dlopen(concat!(env!("GYRE_LIBRARY"), "\0").as_ptr(), RTLD_NOW),
        b"gyre_count\0".as_ptr(),
    )
}

#[cfg(windows)]
unsafe fn load() -> Option<Count> {
    extern "system" {
        fn LoadLibraryW(path: *const u16) -> usize;
        fn GetProcAddress(library: usize, name: *const u8) -> Option<Count>;
    }
    let mut path = [0; env!("GYRE_LIBRARY").len() + 1];
    path.iter_mut()
        .zip(env!("GYRE_LIBRARY").encode_utf16())
        .for_each(|(slot, unit)| *slot = unit);
    GetProcAddress(LoadLibraryW(path.as_ptr()), b"gyre_count\0".as_ptr())
}

/// A run by size uses the same program, without the probe. The standard library would allocate to
/// read the variable.
fn is_wanted() -> bool {
    extern "C" {
        fn getenv(name: *const u8) -> usize;
    }
    unsafe { getenv(b"GYRE_PROBE\0".as_ptr()) != 0 }
}

fn count(address: *mut u8, size: usize) -> *mut u8 {
    static COUNT: sync::OnceLock<Option<Count>> = sync::OnceLock::new();
    if let Some(count) = COUNT.get_or_init(|| if is_wanted() { unsafe { load() } } else { None }) {
        count(address, size)
    }
    address
}

struct Counting;

#[global_allocator]
static COUNTING: Counting = Counting;

unsafe impl alloc::GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: alloc::Layout) -> *mut u8 {
        count(alloc::System.alloc(layout), layout.size())
    }

    unsafe fn alloc_zeroed(&self, layout: alloc::Layout) -> *mut u8 {
        count(alloc::System.alloc_zeroed(layout), layout.size())
    }

    unsafe fn realloc(&self, old: *mut u8, layout: alloc::Layout, size: usize) -> *mut u8 {
        count(alloc::System.realloc(count(old, 0), layout, size), size)
    }

    unsafe fn dealloc(&self, old: *mut u8, layout: alloc::Layout) {
        alloc::System.dealloc(count(old, 0), layout)
    }
}
