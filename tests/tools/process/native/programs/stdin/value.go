package main

import "syscall"

//go:noinline
func readWith(readFrom func(int, []byte) (int, error), buffer []byte) (int, error) {
	return readFrom(0, buffer)
}

func read(buffer []byte) (int, error) {
	return readWith(syscall.Read, buffer)
}
