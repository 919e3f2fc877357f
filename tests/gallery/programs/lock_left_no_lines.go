// $ gyre test 3c
package main

import (
	"bufio"
	"encoding/json"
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
	state, output sync.Mutex
	known         = map[float64]bool{}
	neighbours    []any
	waiting       sync.Map
	lastID        float64
)

func send(from, to string, body object) chan bool {
	output.Lock()
	defer output.Unlock()
	lastID++
	body["msg_id"] = lastID
	answered := make(chan bool, 1)
	waiting.Store(lastID, answered)
	json.NewEncoder(os.Stdout).Encode(message{from, to, body})
	return answered
}

func deliver(from, to string, value float64) {
	for {
		select {
		case <-send(from, to, object{"type": "broadcast", "message": value}):
			return
		case <-time.After(time.Second):
		}
	}
}

func isNew(value float64) bool {
	// Bug: the early return keeps this lock.
	state.Lock()
	if known[value] {
		return false
	}
	known[value] = true
	state.Unlock()
	return true
}

func handle(m message) {
	kind := m.Body["type"].(string)
	answer := object{"type": kind + "_ok", "in_reply_to": m.Body["msg_id"]}
	switch kind {
	case "topology":
		neighbours = m.Body["topology"].(object)[m.Dest].([]any)
	case "broadcast":
		if value := m.Body["message"].(float64); isNew(value) {
			for _, node := range neighbours {
				if node != m.Src {
					deliver(m.Dest, node.(string), value)
				}
			}
		}
	case "read":
		values := []float64{}
		state.Lock()
		for value := range known {
			values = append(values, value)
		}
		state.Unlock()
		answer["messages"] = values
	}
	send(m.Dest, m.Src, answer)
}

func main() {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var m message
		json.Unmarshal(input.Bytes(), &m)
		if answered, ok := waiting.Load(m.Body["in_reply_to"]); ok {
			answered.(chan bool) <- true
		} else {
			go handle(m)
		}
	}
}
