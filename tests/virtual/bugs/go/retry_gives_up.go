package main

import (
	"slices"
	"sync"
	"time"
)

const maxAttempts = 10

// A broadcast node that stops resending a message before a long partition ends.
func retryGivesUp(node *Node, fixed bool) {
	var mutex sync.Mutex
	messages := []int{}

	store := func(request Body) Body {
		mutex.Lock()
		defer mutex.Unlock()
		if message := request.Int("message"); !slices.Contains(messages, message) {
			messages = append(messages, message)
		}
		return Body{}
	}
	deliver := func(peer string, message int) {
		for attempt := 0; fixed || attempt < maxAttempts; attempt++ {
			if node.CallWithin(time.Second, peer, Body{"type": "gossip", "message": message}) != nil {
				return
			}
		}
	}

	node.Handle("gossip", store)
	node.Handle("broadcast", func(request Body) Body {
		for _, peer := range node.Peers {
			go deliver(peer, request.Int("message"))
		}
		return store(request)
	})
	node.Handle("read", func(Body) Body {
		mutex.Lock()
		defer mutex.Unlock()
		return Body{"messages": messages}
	})
}
