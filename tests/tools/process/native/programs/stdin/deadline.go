package main

import (
	"os"
	"time"
)

func read(buffer []byte) (int, error) {
	os.Stdin.SetReadDeadline(time.Now()) // a blocking pipe ignores it
	return os.Stdin.Read(buffer)
}
