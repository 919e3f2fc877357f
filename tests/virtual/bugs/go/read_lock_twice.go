package main

import (
	"slices"
	"sync"
)

// A broadcast node that takes its read lock twice. A writer in between blocks the second attempt.
func readLockTwice(node *Node, fixed bool) {
	var mutex sync.RWMutex
	messages := []int{}

	snapshot := func() []int {
		mutex.RLock()
		defer mutex.RUnlock()
		return slices.Clone(messages)
	}
	node.Handle("broadcast", func(request Body) Body {
		mutex.Lock()
		defer mutex.Unlock()
		messages = append(messages, request.Int("message"))
		return Body{}
	})
	node.Handle("read", func(Body) Body {
		if !fixed {
			mutex.RLock()
			defer mutex.RUnlock()
		}
		return Body{"messages": snapshot()}
	})
}
