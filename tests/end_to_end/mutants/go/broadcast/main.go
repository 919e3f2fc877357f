// Challenge 3c: a goroutine repeats each value until the neighbor acknowledges it.
package main

import (
	"context"
	"encoding/json"
	"log"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

func main() {
	n := maelstrom.NewNode()

	var mu sync.Mutex
	var neighbors []string
	seen := make(map[int]bool)

	n.Handle("broadcast", func(msg maelstrom.Message) error {
		var body map[string]any
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}

		value := int(body["message"].(float64))

		mu.Lock()
		known := seen[value]
		seen[value] = true
		targets := neighbors
		mu.Unlock()

		if !known {
			for _, neighbor := range targets {
				// The sender already has it
				if neighbor == msg.Src {
					continue
				}
				go forward(n, neighbor, value)
			}
		}

		return n.Reply(msg, map[string]any{"type": "broadcast_ok"})
	})

	n.Handle("read", func(msg maelstrom.Message) error {
		mu.Lock()
		defer mu.Unlock()

		messages := make([]int, 0)
		for value := range seen {
			messages = append(messages, value)
		}

		return n.Reply(msg, map[string]any{
			"type":     "read_ok",
			"messages": messages,
		})
	})

	n.Handle("topology", func(msg maelstrom.Message) error {
		var body struct {
			Topology map[string][]string `json:"topology"`
		}
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}

		mu.Lock()
		neighbors = body.Topology[n.ID()]
		mu.Unlock()

		return n.Reply(msg, map[string]any{"type": "topology_ok"})
	})

	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}

// forward keeps trying until the partition heals.
func forward(n *maelstrom.Node, dest string, value int) {
	body := map[string]any{"type": "broadcast", "message": value}

	for {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		_, err := n.SyncRPC(ctx, dest, body)
		cancel()
		if err == nil {
			return
		}

		time.Sleep(100 * time.Millisecond)
	}
}
