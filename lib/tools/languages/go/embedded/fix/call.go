package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"sync"
	"sync/atomic"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

var pendingCalls sync.Map // a channel for each msg_id
var callCount atomic.Int64

// syncRPC sends a request, and waits for its reply until the context ends.
func syncRPC(ctx context.Context, n *maelstrom.Node, dest string, body any) (maelstrom.Message, error) {
	id, replies, err := startCall(n, dest, body)
	defer pendingCalls.Delete(id) // the line that the library lacks
	if err != nil {
		return maelstrom.Message{}, err
	}
	select {
	case reply := <-replies:
		if err := reply.RPCError(); err != nil {
			return reply, err
		}
		return reply, nil
	case <-ctx.Done():
		return maelstrom.Message{}, ctx.Err()
	}
}

// rpc sends a request. The callback gets its reply, unless the timeout comes first.
func rpc(n *maelstrom.Node, timeout time.Duration, dest string, body any, callback maelstrom.HandlerFunc) error {
	id, replies, err := startCall(n, dest, body)
	go func() {
		defer pendingCalls.Delete(id)
		select {
		case reply := <-replies:
			if err := callback(reply); err != nil {
				log.Printf("callback error: %s", err)
			}
		case <-time.After(timeout):
		}
	}()
	return err
}

// kvClient is a client of a key-value store.
type kvClient struct {
	node    *maelstrom.Node
	service string
}

func newLinKV(n *maelstrom.Node) *kvClient { return &kvClient{n, "lin-kv"} }
func newSeqKV(n *maelstrom.Node) *kvClient { return &kvClient{n, "seq-kv"} }
func newLWWKV(n *maelstrom.Node) *kvClient { return &kvClient{n, "lww-kv"} }

func (kv *kvClient) ask(ctx context.Context, request map[string]any) (maelstrom.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	reply, err := syncRPC(ctx, kv.node, kv.service, request)
	if err != nil && err == ctx.Err() {
		// Callers expect an RPCError. This code says that the request may still take effect.
		return reply, maelstrom.NewRPCError(maelstrom.Crash, kv.service+" did not answer")
	}
	return reply, err
}

// ReadInto decodes the value of a key into target.
func (kv *kvClient) ReadInto(ctx context.Context, key string, target any) error {
	reply, err := kv.ask(ctx, map[string]any{"type": "read", "key": key})
	if err != nil {
		return err
	}
	return json.Unmarshal(reply.Body, &struct{ Value any }{target})
}

// Read returns the value of a key. As in the library, a number is an int.
func (kv *kvClient) Read(ctx context.Context, key string) (value any, err error) {
	err = kv.ReadInto(ctx, key, &value)
	if number, ok := value.(float64); ok {
		value = int(number)
	}
	return value, err
}

func (kv *kvClient) ReadInt(ctx context.Context, key string) (int, error) {
	value, err := kv.Read(ctx, key)
	number, _ := value.(int)
	return number, err
}

func (kv *kvClient) Write(ctx context.Context, key string, value any) error {
	_, err := kv.ask(ctx, map[string]any{"type": "write", "key": key, "value": value})
	return err
}

func (kv *kvClient) CompareAndSwap(ctx context.Context, key string, from, to any, create bool) error {
	_, err := kv.ask(ctx, map[string]any{"type": "cas", "key": key, "from": from, "to": to, "create_if_not_exists": create})
	return err
}

func startCall(n *maelstrom.Node, dest string, body any) (int, chan maelstrom.Message, error) {
	// The library counts from 1, and still needs its own ids for the calls that you leave to it.
	id, replies := 1_000_000_000+int(callCount.Add(1)), make(chan maelstrom.Message, 1)
	request := map[string]json.RawMessage{}
	text, err := json.Marshal(body)
	if err == nil {
		err = json.Unmarshal(text, &request)
	}
	if err != nil {
		return id, replies, err
	}
	request["msg_id"] = json.RawMessage(fmt.Sprint(id))
	pendingCalls.Store(id, replies)
	return id, replies, n.Send(dest, request)
}

// takeReplies takes the replies to pending calls out of the input. The library gets all other lines.
func takeReplies(n *maelstrom.Node) {
	lines := bufio.NewScanner(n.Stdin)
	reader, others := io.Pipe()
	n.Stdin = reader
	go func() {
		for lines.Scan() {
			var message maelstrom.Message
			var body maelstrom.MessageBody
			json.Unmarshal(lines.Bytes(), &message) // the library reports a wrong line
			json.Unmarshal(message.Body, &body)
			if replies, ok := pendingCalls.LoadAndDelete(body.InReplyTo); ok {
				replies.(chan maelstrom.Message) <- message
			} else {
				fmt.Fprintln(others, lines.Text())
			}
		}
		others.CloseWithError(lines.Err())
	}()
}
