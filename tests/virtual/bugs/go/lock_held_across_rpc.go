package main

import "sync"

// A broadcast node that waits for its peers while it holds its lock. Two nodes
// that do so at the same time wait for each other forever.
func lockHeldAcrossRPC(node *Node, fixed bool) {
	var mutex sync.Mutex
	messages := []int{}

	node.Handle("broadcast", func(request Body) Body {
		mutex.Lock()
		messages = append(messages, request.Int("message"))
		if fixed {
			mutex.Unlock()
		} else {
			defer mutex.Unlock()
		}
		for _, peer := range node.Peers {
			node.Call(peer, Body{"type": "gossip", "message": request["message"]})
		}
		return Body{}
	})
	node.Handle("gossip", func(request Body) Body {
		mutex.Lock()
		defer mutex.Unlock()
		messages = append(messages, request.Int("message"))
		return Body{}
	})
	node.Handle("read", func(Body) Body {
		mutex.Lock()
		defer mutex.Unlock()
		return Body{"messages": messages}
	})
}
