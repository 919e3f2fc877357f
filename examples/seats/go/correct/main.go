// A correct solution, which keeps the owner of each seat in the service lin-kv.
package main

import "seats/node"

// book creates the seat's entry in one atomic step. The step fails if another customer has the seat.
func book(request node.Body) node.Body {
	reply := node.Call("lin-kv", node.Body{
		"type":                 "cas",
		"key":                  request["seat"],
		"from":                 0,
		"to":                   request["customer"],
		"create_if_not_exists": true,
	})
	if reply["type"] == "error" {
		return reply
	}
	return node.Body{"type": "book_ok"}
}

func owner(request node.Body) node.Body {
	reply := node.Call("lin-kv", node.Body{"type": "read", "key": request["seat"]})
	switch {
	case reply.HasCode(node.KeyDoesNotExist):
		return node.Body{"type": "owner_ok", "customer": 0}
	case reply["type"] == "error":
		return reply
	}
	return node.Body{"type": "owner_ok", "customer": reply["value"]}
}

func main() {
	node.Run(map[string]node.Handler{"book": book, "owner": owner})
}
