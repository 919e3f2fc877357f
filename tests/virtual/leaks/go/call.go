package main

import (
	"context"
	"encoding/json"
	"maps"
	"sync"
	"sync/atomic"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

var waiting sync.Map
var lastCall atomic.Int64

func call(ctx context.Context, n *maelstrom.Node, dest string, body map[string]any) error {
	id, acked := lastCall.Add(1), make(chan struct{})
	waiting.Store(id, acked)
	defer waiting.Delete(id) // the line that the library lacks
	request := maps.Clone(body) // other goroutines may be sending it, too
	request["call"] = id
	n.Send(dest, request)
	select {
	case <-acked:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func onAck(message maelstrom.Message) error { // n.Handle("ack", onAck)
	var body struct{ Call int64 }
	err := json.Unmarshal(message.Body, &body)
	if acked, ok := waiting.LoadAndDelete(body.Call); ok {
		close(acked.(chan struct{}))
	}
	return err
}
