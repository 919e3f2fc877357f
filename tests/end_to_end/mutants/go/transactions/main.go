// Challenge 6c: transactions run locally, and the last writer wins.
package main

import (
	"context"
	"encoding/json"
	"log"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

type entry struct {
	Value int    `json:"value"`
	Clock int    `json:"clock"`
	Node  string `json:"node"`
}

func (e entry) newerThan(other entry) bool {
	if e.Clock != other.Clock {
		return e.Clock > other.Clock
	}
	return e.Node > other.Node
}

type Store struct {
	mu    sync.Mutex
	data  map[int]entry
	clock int
}

// Execute fills in the reads, and returns the final write of each key.
func (s *Store) Execute(txn [][]any, node string) map[int]entry {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.clock++
	writes := make(map[int]entry)

	for _, op := range txn {
		key := int(op[1].(float64))

		if op[0] == "w" {
			e := entry{Value: int(op[2].(float64)), Clock: s.clock, Node: node}
			s.data[key] = e
			writes[key] = e
		} else if e, ok := s.data[key]; ok {
			op[2] = e.Value
		}
	}

	return writes
}

func (s *Store) Merge(writes map[int]entry) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for key, e := range writes {
		s.clock = max(s.clock, e.Clock)
		if e.newerThan(s.data[key]) {
			s.data[key] = e
		}
	}
}

func replicate(n *maelstrom.Node, peer string, writes map[int]entry) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		_, err := n.SyncRPC(ctx, peer, map[string]any{"type": "replicate", "writes": writes})
		cancel()
		if err == nil {
			return
		}
	}
}

func main() {
	n := maelstrom.NewNode()
	store := &Store{data: make(map[int]entry)}

	n.Handle("txn", func(msg maelstrom.Message) error {
		var body struct {
			Txn [][]any `json:"txn"`
		}
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}

		writes := store.Execute(body.Txn, n.ID())

		// Don't wait for the peers, because they may be cut off
		for _, peer := range n.NodeIDs() {
			if peer != n.ID() && len(writes) > 0 {
				go replicate(n, peer, writes)
			}
		}

		return n.Reply(msg, map[string]any{"type": "txn_ok", "txn": body.Txn})
	})

	n.Handle("replicate", func(msg maelstrom.Message) error {
		var body struct {
			Writes map[int]entry `json:"writes"`
		}
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}

		store.Merge(body.Writes)
		return n.Reply(msg, map[string]any{"type": "replicate_ok"})
	})

	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}
