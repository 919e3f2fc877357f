package main

import (
	"os"
	"runtime"
	"time"
)

func init() {
	go func() {
		for {
			time.Now()
			runtime.Gosched()
		}
	}()
}

func read(buffer []byte) (int, error) {
	return os.Stdin.Read(buffer)
}
