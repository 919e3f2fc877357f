package main

import "sync"

// A broadcast node whose handlers take the same two locks in opposite orders.
func locksInBothOrders(node *Node, fixed bool) {
	var messagesMutex, requestsMutex sync.Mutex
	messages, requests := []int{}, 0

	node.Handle("broadcast", func(request Body) Body {
		messagesMutex.Lock()
		defer messagesMutex.Unlock()
		messages = append(messages, request.Int("message"))
		requestsMutex.Lock()
		defer requestsMutex.Unlock()
		requests++
		return Body{}
	})
	node.Handle("read", func(Body) Body {
		requestsMutex.Lock()
		requests++
		if fixed {
			requestsMutex.Unlock()
		} else {
			defer requestsMutex.Unlock()
		}
		messagesMutex.Lock()
		defer messagesMutex.Unlock()
		return Body{"messages": messages}
	})
}
