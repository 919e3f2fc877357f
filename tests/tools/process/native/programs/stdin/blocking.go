package main

import (
	"os"
	"syscall"
)

func read(buffer []byte) (int, error) {
	syscall.SetNonblock(0, false)
	return os.Stdin.Read(buffer)
}
