package main

import (
	"bufio"
	"encoding/json"
	"errors"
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

// Node speaks Maelstrom's protocol: one JSON message per line, on stdin and stdout.
type Node struct {
	handlers map[string]func(request Body) Body

	mutex   sync.Mutex // guards the fields below, and stdout
	id      string
	peers   []string
	lastID  int
	pending map[int]chan Body
}

// NewNode returns a node that handles only "init".
func NewNode() *Node {
	node := &Node{handlers: map[string]func(Body) Body{}, pending: map[int]chan Body{}}
	node.Handle("init", node.initialize)
	return node
}

// Handle registers a handler, which returns the fields of its reply.
func (node *Node) Handle(kind string, handler func(request Body) Body) {
	node.handlers[kind] = handler
}

// Peers returns the ids of the other nodes.
func (node *Node) Peers() []string {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	return node.peers
}

// Call sends a request, and waits for its reply.
func (node *Node) Call(dest string, request Body, timeout time.Duration) (Body, error) {
	replies := make(chan Body, 1)
	id := node.addPending(replies)
	request["msg_id"] = id
	node.send(dest, request)
	select {
	case reply := <-replies:
		return reply, nil
	case <-time.After(timeout):
		return nil, errors.New("timeout")
	}
}

// Run handles each request in a goroutine of its own, until stdin ends.
func (node *Node) Run() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var received message
		if err := json.Unmarshal(lines.Bytes(), &received); err != nil {
			log.Fatal(err)
		}
		if received.Body["in_reply_to"] == nil {
			go node.answer(received)
		} else if replies := node.removePending(received.Body.Int("in_reply_to")); replies != nil {
			replies <- received.Body
		}
	}
}

func (node *Node) initialize(request Body) Body {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	node.id = request["node_id"].(string)
	for _, id := range request["node_ids"].([]any) {
		if id != node.id {
			node.peers = append(node.peers, id.(string))
		}
	}
	return Body{}
}

func (node *Node) addPending(replies chan Body) int {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	node.lastID++
	node.pending[node.lastID] = replies
	return node.lastID
}

func (node *Node) removePending(id int) chan Body {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	replies := node.pending[id]
	delete(node.pending, id)
	return replies
}

func (node *Node) answer(request message) {
	kind := request.Body["type"].(string)
	handler, ok := node.handlers[kind]
	if !ok {
		log.Fatalf("no handler for %q", kind)
	}
	reply := handler(request.Body)
	reply["type"] = kind + "_ok"
	reply["in_reply_to"] = request.Body["msg_id"]
	node.send(request.Src, reply)
}

func (node *Node) send(dest string, body Body) {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(message{node.id, dest, body}); err != nil {
		log.Fatal(err)
	}
}
