package main

import (
	"fmt"
	"sync/atomic"
)

// A counter in seq-kv. A read may return an old sum, unless the node has just
// written something.
func staleRead(node *Node, fixed bool) {
	var reads atomic.Int64

	readSum := func() int {
		return node.Call("seq-kv", Body{"type": "read", "key": "sum"}).Int("value")
	}

	node.Handle("add", func(request Body) Body {
		for {
			sum := readSum()
			reply := node.Call("seq-kv", Body{
				"type": "cas", "key": "sum", "create_if_not_exists": true,
				"from": sum, "to": sum + request.Int("delta"),
			})
			if reply["type"] == "cas_ok" {
				return Body{}
			}
		}
	})
	node.Handle("read", func(Body) Body {
		if fixed {
			unique := fmt.Sprint(node.ID, "-", reads.Add(1))
			node.Call("seq-kv", Body{"type": "write", "key": "sync", "value": unique})
		}
		return Body{"value": readSum()}
	})
}
