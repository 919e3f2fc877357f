package main

import (
	"os"
	"time"
)

func init() {
	go func() {
		for {
			time.Now()
		}
	}()
}

func read(buffer []byte) (int, error) {
	return os.Stdin.Read(buffer)
}
