// $ gyre test 3a --time-limit 2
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
	mu   sync.Mutex
	seen = []any{}
)

func add(value any) {
	// Bug: the early return keeps the lock.
	mu.Lock()
	if len(seen) == 3 {
		return
	}
	seen = append(seen, value)
	mu.Unlock()
}

func handle(m message) {
	reply := object{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
	switch m.Body["type"] {
	case "broadcast":
		add(m.Body["message"])
	case "read":
		mu.Lock()
		defer mu.Unlock()
		reply["messages"] = seen
	}
	send(message{m.Dest, m.Src, reply})
}
