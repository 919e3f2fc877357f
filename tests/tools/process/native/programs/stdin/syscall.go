package main

import (
	"os"
	"syscall"
)

func read(buffer []byte) (int, error) {
	return syscall.Read(int(os.Stdin.Fd()), buffer)
}
