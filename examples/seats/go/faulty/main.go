// A faulty solution. Two customers can both find a seat free, before either has written to it.
package main

import "seats/node"

func book(request node.Body) node.Body {
	current := owner(request)
	if current["type"] == "error" {
		return current
	}
	if current["customer"] != 0 {
		return node.Error(node.PreconditionFailed, "the seat is sold")
	}
	write := node.Body{"type": "write", "key": request["seat"], "value": request["customer"]}
	if reply := node.Call("lin-kv", write); reply["type"] == "error" {
		return reply
	}
	return node.Body{"type": "book_ok"}
}

func owner(request node.Body) node.Body {
	reply := node.Call("lin-kv", node.Body{"type": "read", "key": request["seat"]})
	if reply["type"] == "read_ok" {
		return node.Body{"type": "owner_ok", "customer": reply["value"]}
	}
	if reply.HasCode(node.KeyDoesNotExist) {
		return node.Body{"type": "owner_ok", "customer": 0}
	}
	return reply
}

func main() {
	node.Run(map[string]node.Handler{"book": book, "owner": owner})
}
