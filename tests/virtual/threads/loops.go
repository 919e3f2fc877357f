// An echo node whose handler never ends, in the way that its argument names. It needs node.go of the nodes with bugs.
package main

import (
	"os"
	"time"
)

var count int

//go:noinline
func next(n int) int { return (n + count) % 7 }

func main() {
	node := NewNode()
	go func() {
		for {
			time.Sleep(50 * time.Millisecond)
		}
	}()
	node.Handle("echo", func(Body) Body {
		switch os.Args[1] {
		case "computes":
			for {
				count = next(count)
			}
		case "writes":
			for {
				os.Stderr.WriteString("again\n")
			}
		case "floods":
			for {
				node.Call("seq-kv", Body{"type": "read", "key": "none"})
			}
		}
		select {}
	})
	node.Run()
}
