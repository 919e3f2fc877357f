package main

import (
	"syscall"
	"unsafe"
)

func read(buffer []byte) (int, error) {
	count, _, _ := syscall.Syscall(syscall.SYS_READ, 0, uintptr(unsafe.Pointer(&buffer[0])), 1)
	return int(count), nil
}
