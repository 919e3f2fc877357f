package main

import "os"

var input = os.NewFile(0, "input")

func read(buffer []byte) (int, error) {
	return input.Read(buffer)
}
