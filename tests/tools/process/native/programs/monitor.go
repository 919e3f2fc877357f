// Goroutines that run only if Go's monitor thread takes the processor from another.
package main

import (
	"fmt"
	"os"
	"runtime"
	"sync/atomic"
	"time"
)

func main() {
	runtime.GOMAXPROCS(1)
	time.Sleep(time.Minute)
	var done atomic.Bool
	go done.Store(true)
	for start := time.Now(); !done.Load(); time.Since(start) {
	}
	fmt.Println("preempted")

	time.Sleep(time.Minute)
	go func() {
		fmt.Println("ran while stdin was empty")
		os.Exit(0)
	}()
	os.Stdin.Read(make([]byte, 1))
}
