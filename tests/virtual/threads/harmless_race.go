// An id generator whose ids are always unique, but whose statistics have a data race.
// It needs node.go of the nodes with bugs.
package main

import (
	"fmt"
	"sync/atomic"
)

func main() {
	node := NewNode()
	var lastID atomic.Int64
	requests := 0
	node.Handle("generate", func(Body) Body {
		id := lastID.Add(1)
		requests++
		return Body{"id": fmt.Sprint(node.ID, "-", id)}
	})
	node.Run()
}
