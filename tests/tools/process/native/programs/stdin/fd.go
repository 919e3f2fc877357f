package main

import "os"

func read(buffer []byte) (int, error) {
	os.Stdin.Fd()
	return os.Stdin.Read(buffer)
}
