// A solution of challenge 5b that keeps each log in one value of lin-kv.
package main

import (
	"context"
	"encoding/json"
	"log"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

type request struct {
	Key     string
	Msg     int
	Keys    []string
	Offsets map[string]int
}

type reply map[string]any

var (
	node  = maelstrom.NewNode()
	store = maelstrom.NewLinKV(node)
	ctx   = context.Background()
)

// read returns a log. One that doesn't exist is empty.
func read(key string) []int {
	messages := []int{}
	store.ReadInto(ctx, "log/"+key, &messages)
	return messages
}

func send(body request) reply {
	for {
		old := read(body.Key)
		if store.CompareAndSwap(ctx, "log/"+body.Key, old, append(old, body.Msg), true) == nil {
			return reply{"offset": len(old)}
		}
	}
}

func poll(body request) reply {
	found := map[string][][2]int{}
	for key, from := range body.Offsets {
		for offset, message := range read(key) {
			if offset >= from {
				found[key] = append(found[key], [2]int{offset, message})
			}
		}
	}
	return reply{"msgs": found}
}

func commit(body request) reply {
	for key, offset := range body.Offsets {
		store.Write(ctx, "commit/"+key, offset)
	}
	return reply{}
}

func list(body request) reply {
	offsets := map[string]int{}
	for _, key := range body.Keys {
		if offset, err := store.ReadInt(ctx, "commit/"+key); err == nil {
			offsets[key] = offset
		}
	}
	return reply{"offsets": offsets}
}

func handle(kind string, handler func(request) reply) {
	node.Handle(kind, func(message maelstrom.Message) error {
		var body request
		if err := json.Unmarshal(message.Body, &body); err != nil {
			return err
		}
		answer := handler(body)
		answer["type"] = kind + "_ok"
		return node.Reply(message, answer)
	})
}

func main() {
	handle("send", send)
	handle("poll", poll)
	handle("commit_offsets", commit)
	handle("list_committed_offsets", list)
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
