package main

// #include <unistd.h>
import "C"
import "unsafe"

func read(buffer []byte) (int, error) {
	return int(C.read(0, unsafe.Pointer(&buffer[0]), 1)), nil
}
