// A counter on Maelstrom's Go library. Each node keeps its sum in the service lin-kv.
package main

import (
	"context"
	"encoding/json"
	"log"
	"sync"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

func main() {
	n := maelstrom.NewNode()
	kv := maelstrom.NewLinKV(n)
	var mu sync.Mutex
	total := 0

	n.Handle("add", func(msg maelstrom.Message) error {
		var body struct {
			Delta int `json:"delta"`
		}
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}
		mu.Lock() // handlers run at the same time
		defer mu.Unlock()
		total += body.Delta
		if err := kv.Write(context.Background(), n.ID(), total); err != nil {
			return err
		}
		return n.Reply(msg, map[string]any{"type": "add_ok"})
	})

	n.Handle("read", func(msg maelstrom.Message) error {
		sum := 0
		for _, id := range n.NodeIDs() {
			value, err := kv.ReadInt(context.Background(), id)
			if err != nil && maelstrom.ErrorCode(err) != maelstrom.KeyDoesNotExist {
				return err
			}
			sum += value
		}
		return n.Reply(msg, map[string]any{"type": "read_ok", "value": sum})
	})

	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}
