// $ gyre test -w callbacks --strict
// Each callback runs in a goroutine, and logs its line in pieces, which get mixed up.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"
)

type object = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body object `json:"body"`
}

var (
	mutex   sync.Mutex
	nextID  int
	pending = map[int]func(){}
)

func send(src, dest string, body object) {
	body["msg_id"] = nextID
	nextID++
	json.NewEncoder(os.Stdout).Encode(message{src, dest, body})
}

func settle(id int) {
	mutex.Lock()
	defer mutex.Unlock()
	if callback, ok := pending[id]; ok {
		delete(pending, id)
		go callback()
	}
}

func handle(m message) {
	mutex.Lock()
	defer mutex.Unlock()
	reply := object{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
	switch m.Body["type"] {
	case "send_fire_forget":
		id := nextID
		pending[id] = func() {
			for _, piece := range []any{"gyre-callback(", id, ")\n"} {
				fmt.Fprint(os.Stderr, piece)
				time.Sleep(30 * time.Millisecond)
			}
		}
		time.AfterFunc(2200*time.Millisecond, func() { settle(id) })
		send(m.Dest, m.Body["target"].(string), m.Body["payload"].(object))
		reply["pending"] = len(pending)
	case "pending_count":
		reply["count"] = len(pending)
	}
	send(m.Dest, m.Src, reply)
}

func main() {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var m message
		input.Decode(&m)
		if id, ok := m.Body["in_reply_to"].(float64); ok {
			settle(int(id))
		} else {
			handle(m)
		}
	}
}
