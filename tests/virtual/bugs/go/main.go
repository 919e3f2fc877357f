// Nodes with one bug each. Usage: node BUG [fixed]
package main

import "os"

var bugs = map[string]func(node *Node, fixed bool){
	"retry-gives-up":           retryGivesUp,
	"lock-held-across-rpc":     lockHeldAcrossRPC,
	"lock-released-across-rpc": lockReleasedAcrossRPC,
	"stale-read":               staleRead,
	"check-then-act":           checkThenAct,
	"locks-in-both-orders":     locksInBothOrders,
	"read-lock-twice":          readLockTwice,
}

func main() {
	node := NewNode()
	bugs[os.Args[1]](node, len(os.Args) > 2 && os.Args[2] == "fixed")
	node.Run()
}
