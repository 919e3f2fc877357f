// An echo node whose handler allocates memory forever. It needs node.go of the nodes with bugs.
package main

var kept []byte

func retry() {
	for {
		kept = make([]byte, 64)
	}
}

func main() {
	node := NewNode()
	node.Handle("echo", func(request Body) Body {
		retry()
		return Body{}
	})
	node.Run()
}
