// A reaper whose main function returns at the end of its input, before its handlers have replied.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	lock    sync.Mutex
	next    int
	pending = map[int]time.Time{}
)

func send(src, dest string, body map[string]any) int {
	body["msg_id"] = next
	next++
	json.NewEncoder(os.Stdout).Encode(message{src, dest, body})
	return next - 1
}

func handle(m message) {
	lock.Lock()
	defer lock.Unlock()
	for id, at := range pending {
		if time.Since(at) > 2*time.Second {
			delete(pending, id)
		}
	}
	if id, isReply := m.Body["in_reply_to"].(float64); isReply {
		delete(pending, int(id))
		return
	}
	kind := m.Body["type"].(string)
	reply := map[string]any{"type": kind + "_ok", "in_reply_to": m.Body["msg_id"]}
	switch kind {
	case "pending_count":
		reply["count"] = len(pending)
	case "send_fire_forget":
		id := send(m.Dest, m.Body["target"].(string), m.Body["payload"].(map[string]any))
		pending[id] = time.Now()
		reply["pending"] = len(pending)
	}
	send(m.Dest, m.Src, reply)
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		json.Unmarshal(lines.Bytes(), &m)
		if m.Body["type"] == "init" {
			handle(m)
		} else {
			go handle(m)
		}
	}
}
