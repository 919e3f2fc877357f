// Challenge 4: all nodes update one key in seq-kv with compare-and-swap.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const counterKey = "counter"

func current(ctx context.Context, kv *maelstrom.KV) (int, error) {
	value, err := kv.ReadInt(ctx, counterKey)
	if maelstrom.ErrorCode(err) == maelstrom.KeyDoesNotExist {
		return 0, nil
	}
	return value, err
}

func main() {
	n := maelstrom.NewNode()
	kv := maelstrom.NewSeqKV(n)
	ctx := context.Background()

	n.Handle("add", func(msg maelstrom.Message) error {
		var body struct {
			Delta int `json:"delta"`
		}
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}

		for {
			old, err := current(ctx, kv)
			if err != nil {
				return err
			}

			err = kv.CompareAndSwap(ctx, counterKey, old, old+body.Delta, true)
			if err == nil {
				break
			}
			// Try again only if another node got there first
			if maelstrom.ErrorCode(err) != maelstrom.PreconditionFailed {
				return err
			}
		}

		return n.Reply(msg, map[string]any{"type": "add_ok"})
	})

	n.Handle("read", func(msg maelstrom.Message) error {
		// seq-kv may serve old values, unless we write something new first
		token := fmt.Sprintf("%s-%d", n.ID(), time.Now().UnixNano())
		if err := kv.Write(ctx, "sync", token); err != nil {
			return err
		}

		value, err := current(ctx, kv)
		if err != nil {
			return err
		}

		response := map[string]any{}
		response["type"] = "read_ok"
		response["value"] = value
		return n.Reply(msg, response)
	})

	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}
