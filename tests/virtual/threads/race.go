// An id generator that counts without a lock. It needs node.go of the nodes with bugs.
package main

import "fmt"

func main() {
	node := NewNode()
	counts := map[string]int{}
	node.Handle("generate", func(Body) Body {
		counts["ids"]++
		return Body{"id": fmt.Sprint(node.ID, "-", counts["ids"])}
	})
	node.Run()
}
