package main

import (
	"fmt"
	"sync"
)

type counter struct {
	mutex sync.Mutex
	value int
}

func (counter *counter) get() int {
	counter.mutex.Lock()
	defer counter.mutex.Unlock()
	return counter.value
}

func (counter *counter) increment() int {
	counter.mutex.Lock()
	defer counter.mutex.Unlock()
	counter.value++
	return counter.value
}

// An id generator that reads its counter in one locked section, and increments it in the next.
func checkThenAct(node *Node, fixed bool) {
	var ids counter
	node.Handle("generate", func(Body) Body {
		id := ids.get()
		if next := ids.increment(); fixed {
			id = next
		}
		return Body{"id": fmt.Sprint(node.ID, "-", id)}
	})
}
