package main

import "os"

func read(buffer []byte) (int, error) {
	return os.Stdin.Read(buffer)
}
