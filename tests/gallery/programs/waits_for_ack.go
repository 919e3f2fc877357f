// $ gyre test 3c --node-count 2 --time-limit 1
package main

import (
	"encoding/json"
	"os"
	"sync"
)

type object = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body object `json:"body"`
}

func send(m message) {
	line, _ := json.Marshal(m)
	os.Stdout.Write(append(line, '\n'))
}

func main() {
	input := json.NewDecoder(os.Stdin)
	for m := (message{}); input.Decode(&m) == nil; m = (message{}) {
		go handle(m)
	}
}

var (
	mu     sync.Mutex
	seen   = []any{}
	acks   = map[any]chan bool{}
	peerOf = map[string]string{"n0": "n1", "n1": "n0"}
)

func deliver(name string, value float64, ack chan bool) {
	for {
		send(message{name, peerOf[name], object{"type": "tell", "message": value, "msg_id": value + 1}})
		// Bug: without a timeout, this waits forever for a lost message.
		if <-ack {
			return
		}
	}
}

func handle(m message) {
	mu.Lock()
	defer mu.Unlock()
	if ack, ok := acks[m.Body["in_reply_to"]]; ok {
		ack <- m.Body["type"] == "tell_ok"
		return
	}
	reply := object{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
	value, hasValue := m.Body["message"].(float64)
	if hasValue {
		seen = append(seen, value)
	}
	switch m.Body["type"] {
	case "broadcast":
		acks[value+1] = make(chan bool, 1)
		go deliver(m.Dest, value, acks[value+1])
	case "read":
		reply["messages"] = seen
	}
	send(message{m.Dest, m.Src, reply})
}
