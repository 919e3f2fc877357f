// A node for the broadcast challenge. It has three bugs, which docs/guide.md finds and fixes.
package main

import (
	"slices"
	"sync"
	"time"
)

var (
	mutex  sync.Mutex
	values = []int{}
)

func load() []int {
	mutex.Lock()
	defer mutex.Unlock()
	return slices.Clone(values)
}

func store(all []int) {
	mutex.Lock()
	defer mutex.Unlock()
	values = all
}

func remember(value int) {
	if all := load(); !slices.Contains(all, value) {
		store(append(all, value))
	}
}

func forward(node *Node, peer string, value int) {
	request := Body{"type": "forward", "message": value}
	node.Call(peer, request, time.Second)
}

func main() {
	node := NewNode()
	node.Handle("broadcast", func(request Body) Body {
		value := request.Int("message")
		remember(value)
		for _, peer := range node.Peers() {
			go forward(node, peer, value)
		}
		return Body{}
	})
	node.Handle("forward", func(request Body) Body {
		remember(request.Int("message"))
		return Body{}
	})
	node.Handle("read", func(Body) Body { return Body{"messages": load()} })
	node.Handle("topology", func(Body) Body { return Body{} })
	node.Run()
}
