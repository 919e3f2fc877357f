// $ gyre test 4 --time-limit 1 --latency 10
package main

import (
	"bufio"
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

var (
	output  sync.Mutex
	lastID  float64
	waiting sync.Map
)

func send(from, to string, body object) chan object {
	output.Lock()
	defer output.Unlock()
	lastID++
	body["msg_id"] = lastID
	answer := make(chan object, 1)
	waiting.Store(lastID, answer)
	json.NewEncoder(os.Stdout).Encode(message{from, to, body})
	return answer
}

func handle(m message) {
	kind := m.Body["type"].(string)
	reply := object{"type": kind + "_ok", "in_reply_to": m.Body["msg_id"]}
	if kind == "read" {
		reply["value"] = (<-send(m.Dest, "lin-kv", object{"type": "read", "key": "sum"}))["value"]
	}
	if kind == "init" {
		<-send(m.Dest, "lin-kv", object{"type": "write", "key": "sum", "value": 0})
	}
	for kind == "add" {
		// Bug (quoted): "from" is never the stored value.
		change := object{"type": "cas", "key": "sum", "from": -1, "to": m.Body["delta"]}
		if answer := <-send(m.Dest, "lin-kv", change); answer["type"] == "cas_ok" {
			break
		}
	}
	send(m.Dest, m.Src, reply)
}

func main() {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var m message
		json.Unmarshal(input.Bytes(), &m)
		if answer, ok := waiting.Load(m.Body["in_reply_to"]); ok {
			answer.(chan object) <- m.Body
		} else {
			go handle(m)
		}
	}
}
