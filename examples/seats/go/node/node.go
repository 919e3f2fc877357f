// Package node speaks Maelstrom's protocol: one JSON message per line, on stdin and stdout.
package node

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"sync"
	"time"
)

// Maelstrom's error codes.
const (
	Timeout            = 0
	KeyDoesNotExist    = 20
	PreconditionFailed = 22
)

// Body is the body of a message.
type Body map[string]any

// Error returns the body of an error reply.
func Error(code float64, text string) Body {
	return Body{"type": "error", "code": code, "text": text}
}

// HasCode reports whether a reply is an error with this code.
func (body Body) HasCode(code float64) bool {
	return body["type"] == "error" && body["code"] == code
}

// A Handler gets a request, and returns its reply.
type Handler func(request Body) Body

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

var (
	mutex   sync.Mutex // guards the variables below, and stdout
	self    string
	lastID  float64
	pending = map[float64]chan Body{}
)

// Call sends a request, and returns its reply, or an error after a second.
func Call(dest string, request Body) Body {
	replies := make(chan Body, 1)
	mutex.Lock()
	lastID++
	id := lastID
	pending[id] = replies
	mutex.Unlock()
	defer takePending(id)

	request["msg_id"] = id
	send(dest, request)
	select {
	case reply := <-replies:
		return reply
	case <-time.After(time.Second):
		return Error(Timeout, dest+" has not replied")
	}
}

// Run handles each request in a goroutine of its own, until stdin ends.
func Run(handlers map[string]Handler) {
	handlers["init"] = initialize
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var received message
		if err := json.Unmarshal(lines.Bytes(), &received); err != nil {
			log.Fatal(err)
		}
		id, isReply := received.Body["in_reply_to"].(float64)
		if !isReply {
			go answer(received, handlers[received.Body["type"].(string)])
		} else if replies := takePending(id); replies != nil {
			replies <- received.Body
		}
	}
}

func initialize(request Body) Body {
	mutex.Lock()
	defer mutex.Unlock()
	self = request["node_id"].(string)
	return Body{"type": "init_ok"}
}

func takePending(id float64) chan Body {
	mutex.Lock()
	defer mutex.Unlock()
	replies := pending[id]
	delete(pending, id)
	return replies
}

func answer(request message, handler Handler) {
	reply := handler(request.Body)
	reply["in_reply_to"] = request.Body["msg_id"]
	send(request.Src, reply)
}

func send(dest string, body Body) {
	mutex.Lock()
	defer mutex.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(message{self, dest, body}); err != nil {
		log.Fatal(err)
	}
}
