//go:build wasip1

// Package syscall gets this file in a build for WebAssembly. The statements in
// lib/tools/languages/go/wasm_library.ts call it, and lib/tools/process/wasi/host_calls.ts has the imports.
package syscall

import "unsafe"

//go:wasmimport gyre getpid
func gyreGetpid() int32

//go:wasmimport gyre getenv
func gyreGetenv(name unsafe.Pointer, nameSize int32, value unsafe.Pointer, valueSize int32) int32

//go:wasmimport gyre dial
func gyreDial(address unsafe.Pointer, size int32)

func gyreVariable(name string) (string, bool) {
	at := unsafe.Pointer(unsafe.StringData(name))
	size := gyreGetenv(at, int32(len(name)), nil, 0)
	if size <= 0 {
		return "", size == 0
	}
	value := make([]byte, size)
	gyreGetenv(at, int32(len(name)), unsafe.Pointer(&value[0]), size)
	return string(value), true
}

var gyreLoaded = map[string]bool{}

// gyreLoad copies one of the user's variables at its first use.
func gyreLoad(name string, set func(name, value string) error) {
	if gyreLoaded[name] {
		return
	}
	gyreLoaded[name] = true
	if value, found := gyreVariable(name); found {
		set(name, value)
	}
}

// GyreDial reports an address that the program tries to reach.
func GyreDial(address string) {
	gyreDial(unsafe.Pointer(unsafe.StringData(address)), int32(len(address)))
}
