package main

import "syscall"

var readFrom = syscall.Read

func read(buffer []byte) (int, error) {
	return readFrom(0, buffer)
}
