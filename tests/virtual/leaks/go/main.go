// A broadcast node that sends each value to each peer until it is acknowledged.
// Usage: node table|waits|small|stuck|fixed
package main

import (
	"context"
	"encoding/json"
	"os"
	"sync"
	"sync/atomic"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

type body = map[string]any

type record struct {
	next *record
	_    [32]byte
}

var records atomic.Pointer[record]
var acks sync.Map
var sending sync.RWMutex
var n = maelstrom.NewNode()

// The ways to send a value. Each returns whether the peer has it.
var attempts = map[string]func(context.Context, string, body) bool{
	// The callback stays in the library's table.
	"table": func(ctx context.Context, peer string, request body) bool {
		done := make(chan bool, 1)
		n.RPC(peer, request, func(maelstrom.Message) error { done <- true; return nil })
		return await(ctx, done)
	},
	// The goroutine waits forever.
	"waits": func(ctx context.Context, peer string, request body) bool {
		done := make(chan bool, 1)
		replied := make(chan bool)
		n.RPC(peer, request, func(maelstrom.Message) error { close(replied); return nil })
		go func() { <-replied; done <- true }()
		return await(ctx, done)
	},
	// A list keeps 40 bytes, for which Go's heap grows by twice as much. These messages have no msg_id.
	"small": func(ctx context.Context, peer string, request body) bool {
		entry := &record{}
		entry.next = records.Swap(entry)
		key, done := [2]any{peer, request["message"]}, make(chan bool, 1)
		acks.Store(key, done)
		defer acks.Delete(key)
		n.Send(peer, request)
		return await(ctx, done)
	},
	// The callbacks are removed, but reads wait for the lock.
	"stuck": func(ctx context.Context, peer string, request body) bool {
		sending.RLock()
		defer sending.RUnlock()
		for {
			attempt, cancel := context.WithTimeout(context.Background(), time.Second)
			done := call(attempt, peer, request)
			cancel()
			if done {
				return true
			}
		}
	},
	"fixed": call,
}

// call uses the code of fix.md, which must return the peer's reply.
func call(ctx context.Context, peer string, request body) bool {
	reply, err := syncRPC(ctx, n, peer, request)
	var fields maelstrom.MessageBody
	json.Unmarshal(reply.Body, &fields)
	return err == nil && fields.Type == "gossip_ok"
}

func await(ctx context.Context, done chan bool) bool {
	select {
	case ok := <-done:
		return ok
	case <-ctx.Done():
		return false
	}
}

func deliver(peer string, request body) {
	for done := false; !done; {
		ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		done = attempts[os.Args[1]](ctx, peer, request)
		cancel()
	}
}

func main() {
	var values sync.Map
	store := func(message maelstrom.Message) int {
		var request struct{ Message int }
		json.Unmarshal(message.Body, &request)
		values.Store(request.Message, true)
		return request.Message
	}
	takeReplies(n)
	n.Handle("topology", func(message maelstrom.Message) error {
		return n.Reply(message, body{"type": "topology_ok"})
	})
	n.Handle("broadcast", func(message maelstrom.Message) error {
		request := body{"type": "gossip", "message": store(message)}
		for _, peer := range n.NodeIDs() {
			if peer != n.ID() {
				go deliver(peer, request)
			}
		}
		return n.Reply(message, body{"type": "broadcast_ok"})
	})
	n.Handle("gossip", func(message maelstrom.Message) error {
		return n.Reply(message, body{"type": "gossip_ok", "message": store(message)})
	})
	// Only the reply to a message without a msg_id gets here.
	n.Handle("gossip_ok", func(message maelstrom.Message) error {
		if done, ok := acks.LoadAndDelete([2]any{message.Src, store(message)}); ok {
			done.(chan bool) <- true
		}
		return nil
	})
	n.Handle("read", func(message maelstrom.Message) error {
		sending.Lock()
		defer sending.Unlock()
		all := []any{}
		values.Range(func(value, _ any) bool { all = append(all, value); return true })
		return n.Reply(message, body{"type": "read_ok", "messages": all})
	})
	n.Run()
}
