// An echo node that keeps its lock after the first request. It needs node.go of the nodes with bugs.
package main

import (
	"os"
	"sync"
	"time"
)

func main() {
	var mutex sync.Mutex
	if len(os.Args) > 1 { // Go notices that nothing can run
		mutex.Lock()
		mutex.Lock()
	}
	go func() {
		for range time.Tick(time.Second) {
		}
	}()
	node := NewNode()
	node.Handle("echo", func(request Body) Body {
		mutex.Lock()
		return Body{"echo": request["echo"]}
	})
	node.Run()
}
