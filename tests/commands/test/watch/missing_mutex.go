// A solution of challenge 6b with a data race.
package main

import (
	"encoding/json"
	"os"
	"sync"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	store = map[float64]any{} // The mistake: no lock protects this map.
	nodes []any
	outMu sync.Mutex
	out   = json.NewEncoder(os.Stdout)
)

func send(src, dest string, body map[string]any) {
	outMu.Lock()
	defer outMu.Unlock()
	out.Encode(message{src, dest, body})
}

func handle(m message) {
	if m.Body["type"] == "init" {
		nodes = m.Body["node_ids"].([]any)
		send(m.Dest, m.Src, map[string]any{"type": "init_ok", "in_reply_to": m.Body["msg_id"]})
		return
	}
	txn := m.Body["txn"].([]any)
	for _, each := range txn {
		if op := each.([]any); op[0] == "r" {
			op[2] = store[op[1].(float64)]
		} else {
			store[op[1].(float64)] = op[2]
		}
	}
	if m.Body["type"] == "txn" {
		for _, peer := range nodes {
			if peer != m.Dest {
				send(m.Dest, peer.(string), map[string]any{"type": "copy", "txn": txn})
			}
		}
		send(m.Dest, m.Src, map[string]any{"type": "txn_ok", "in_reply_to": m.Body["msg_id"], "txn": txn})
	}
}

func main() {
	for in := json.NewDecoder(os.Stdin); ; {
		var m message
		if in.Decode(&m) != nil {
			return
		}
		go handle(m)
	}
}
