package main

import "sync"

// A counter in which each node stores its own total in lin-kv. The node releases
// its lock during the write, so two additions can start from the same total.
func lockReleasedAcrossRPC(node *Node, fixed bool) {
	var mutex sync.Mutex
	total := 0

	node.Handle("add", func(request Body) Body {
		mutex.Lock()
		defer mutex.Unlock()
		next := total + request.Int("delta")
		write := Body{"type": "write", "key": node.ID, "value": next}
		if fixed {
			node.Call("lin-kv", write)
		} else {
			mutex.Unlock()
			node.Call("lin-kv", write)
			mutex.Lock()
		}
		total = next
		return Body{}
	})
	node.Handle("read", func(Body) Body {
		sum := 0
		for _, id := range append([]string{node.ID}, node.Peers...) {
			sum += node.Call("lin-kv", Body{"type": "read", "key": id}).Int("value")
		}
		return Body{"value": sum}
	})
}
