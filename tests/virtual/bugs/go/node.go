package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"sync"
	"time"
)

// Body is the body of a message.
type Body map[string]any

// Int returns a numeric field, or 0 if it is missing.
func (body Body) Int(field string) int {
	number, _ := body[field].(float64)
	return int(number)
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// Node handles each request in a goroutine of its own.
type Node struct {
	ID    string
	Peers []string

	handlers map[string]func(request Body) Body
	mutex    sync.Mutex // guards the fields below, and stdout
	lastID   int
	pending  map[int]chan Body
}

func NewNode() *Node {
	node := &Node{handlers: map[string]func(Body) Body{}, pending: map[int]chan Body{}}
	node.Handle("topology", func(Body) Body { return Body{} })
	node.Handle("init", func(request Body) Body {
		node.ID = request["node_id"].(string)
		for _, id := range request["node_ids"].([]any) {
			if id != node.ID {
				node.Peers = append(node.Peers, id.(string))
			}
		}
		return Body{}
	})
	return node
}

// Handle registers a handler, which returns the fields of its reply.
func (node *Node) Handle(kind string, handler func(request Body) Body) {
	node.handlers[kind] = handler
}

// Call sends a request and waits for the reply.
func (node *Node) Call(dest string, request Body) Body {
	return node.call(dest, request, nil)
}

// CallWithin is like Call, but returns nil after a timeout.
func (node *Node) CallWithin(timeout time.Duration, dest string, request Body) Body {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	return node.call(dest, request, timer.C)
}

func (node *Node) call(dest string, request Body, timeout <-chan time.Time) (reply Body) {
	replies := make(chan Body, 1)
	node.mutex.Lock()
	node.lastID++
	id := node.lastID
	node.pending[id] = replies
	node.mutex.Unlock()

	request["msg_id"] = id
	node.send(dest, request)
	select {
	case reply = <-replies:
	case <-timeout:
		node.takePending(id)
	}
	return reply
}

func (node *Node) takePending(id int) chan Body {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	replies := node.pending[id]
	delete(node.pending, id)
	return replies
}

func (node *Node) send(dest string, body Body) {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(message{node.ID, dest, body}); err != nil {
		log.Fatal(err)
	}
}

func (node *Node) answer(request message) {
	kind := request.Body["type"].(string)
	reply := node.handlers[kind](request.Body)
	reply["type"] = kind + "_ok"
	reply["in_reply_to"] = request.Body["msg_id"]
	node.send(request.Src, reply)
}

// Run handles messages until stdin ends.
func (node *Node) Run() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var received message
		if err := json.Unmarshal(lines.Bytes(), &received); err != nil {
			log.Fatal(err)
		}
		if received.Body["in_reply_to"] == nil {
			go node.answer(received)
		} else if replies := node.takePending(received.Body.Int("in_reply_to")); replies != nil {
			replies <- received.Body
		}
	}
}
