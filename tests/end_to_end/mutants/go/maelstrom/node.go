// Package maelstrom stands in for Maelstrom's Go library, with the same import
// path and signatures. It also turns a handler's error into a reply, and stops at
// a message that has no handler.
package maelstrom

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"sync"
	"sync/atomic"
)

const (
	Crash              = 13
	KeyDoesNotExist    = 20
	PreconditionFailed = 22
)

type RPCError struct {
	Code int
	Text string
}

func (e *RPCError) Error() string { return fmt.Sprintf("error %d: %s", e.Code, e.Text) }

// ErrorCode returns -1 for anything but an RPCError.
func ErrorCode(err error) int {
	if failure := new(RPCError); errors.As(err, &failure) {
		return failure.Code
	}
	return -1
}

type Message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

type header struct {
	RPCError
	Type      string   `json:"type"`
	MsgID     int64    `json:"msg_id"`
	InReplyTo int64    `json:"in_reply_to"`
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
}

func (m Message) header() (fields header) {
	json.Unmarshal(m.Body, &fields)
	return fields
}

type HandlerFunc func(Message) error

type Node struct {
	init      header
	handlers  map[string]HandlerFunc
	callbacks sync.Map
	lastID    atomic.Int64
}

func NewNode() *Node { return &Node{handlers: map[string]HandlerFunc{}} }

func (n *Node) ID() string        { return n.init.NodeID }
func (n *Node) NodeIDs() []string { return n.init.NodeIDs }

func (n *Node) Handle(kind string, handler HandlerFunc) { n.handlers[kind] = handler }

func (n *Node) Send(dest string, body any) error {
	return json.NewEncoder(os.Stdout).Encode(map[string]any{"src": n.ID(), "dest": dest, "body": body})
}

func (n *Node) sendWithID(dest string, body any, field string, id int64) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	var fields map[string]any
	if err := json.Unmarshal(text, &fields); err != nil {
		return err
	}
	fields[field] = id
	return n.Send(dest, fields)
}

func (n *Node) Reply(request Message, body any) error {
	return n.sendWithID(request.Src, body, "in_reply_to", request.header().MsgID)
}

func (n *Node) RPC(dest string, body any, callback HandlerFunc) error {
	id := n.lastID.Add(1)
	n.callbacks.Store(id, callback)
	return n.sendWithID(dest, body, "msg_id", id)
}

func (n *Node) SyncRPC(ctx context.Context, dest string, body any) (Message, error) {
	replies := make(chan Message, 1)
	if err := n.RPC(dest, body, func(reply Message) error { replies <- reply; return nil }); err != nil {
		return Message{}, err
	}
	select {
	case reply := <-replies:
		if fields := reply.header(); fields.Type == "error" {
			return reply, &fields.RPCError
		}
		return reply, nil
	case <-ctx.Done():
		return Message{}, ctx.Err()
	}
}

func (n *Node) serve(handler HandlerFunc, request Message) {
	err := handler(request)
	if err == nil {
		return
	}
	code := ErrorCode(err)
	if code < 0 {
		log.Printf("handling %s failed: %s", request.Body, err)
		code = Crash
	}
	n.Reply(request, map[string]any{"type": "error", "code": code, "text": err.Error()})
}

func (n *Node) Run() error {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var message Message
		if err := json.Unmarshal(lines.Bytes(), &message); err != nil {
			return err
		}
		switch fields := message.header(); {
		case fields.InReplyTo != 0:
			if callback, ok := n.callbacks.LoadAndDelete(fields.InReplyTo); ok {
				go callback.(HandlerFunc)(message)
			}
		case fields.Type == "init":
			n.init = fields
			n.Reply(message, map[string]any{"type": "init_ok"})
		case n.handlers[fields.Type] == nil:
			return fmt.Errorf("No handler for %s", lines.Bytes())
		default:
			go n.serve(n.handlers[fields.Type], message)
		}
	}
	return lines.Err()
}
