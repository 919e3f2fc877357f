// Package maelstrom stands in for Maelstrom's Go library. It has the same
// import path and method names, and also keeps a callback until its reply comes.
package maelstrom

import (
	"bufio"
	"encoding/json"
	"maps"
	"os"
	"sync"
	"sync/atomic"
)

type Message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

type HandlerFunc func(Message) error

type header struct {
	Type      string   `json:"type"`
	MsgID     int64    `json:"msg_id"`
	InReplyTo int64    `json:"in_reply_to"`
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
}

func headerOf(message Message) (fields header) {
	json.Unmarshal(message.Body, &fields)
	return fields
}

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

func (n *Node) Reply(request Message, body map[string]any) error {
	body["in_reply_to"] = headerOf(request).MsgID
	return n.Send(request.Src, body)
}

func (n *Node) RPC(dest string, body map[string]any, callback HandlerFunc) error {
	id := n.lastID.Add(1)
	n.callbacks.Store(id, callback)
	request := maps.Clone(body)
	request["msg_id"] = id
	return n.Send(dest, request)
}

func (n *Node) Run() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var message Message
		json.Unmarshal(lines.Bytes(), &message)
		switch fields := headerOf(message); {
		case fields.InReplyTo != 0:
			if callback, ok := n.callbacks.LoadAndDelete(fields.InReplyTo); ok {
				go callback.(HandlerFunc)(message)
			}
		case fields.Type == "init":
			n.init = fields
			n.Reply(message, map[string]any{"type": "init_ok"})
		default:
			go n.handlers[fields.Type](message)
		}
	}
}
