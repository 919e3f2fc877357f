// A broadcast node that sends all its values to one peer every 100 ms, and logs
// each message, as Maelstrom's Go library does.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"math/rand"
	"os"
	"sync"
	"time"
)

type envelope struct {
	Src, Dest string
	Body      struct {
		Type     string
		ID       int      `json:"msg_id"`
		Names    []string `json:"node_ids"`
		Message  int
		Messages []int
	}
}

var (
	guard  sync.Mutex
	values = map[int]bool{}
)

func list() []int {
	all := []int{}
	for value := range values {
		all = append(all, value)
	}
	return all
}

func emit(src, dest string, body map[string]any) {
	line, _ := json.Marshal(map[string]any{"src": src, "dest": dest, "body": body})
	log.Printf("out %s", line)
	os.Stdout.Write(append(line, '\n'))
}

func serve(in envelope) {
	guard.Lock()
	defer guard.Unlock()
	out := map[string]any{"type": in.Body.Type + "_ok", "in_reply_to": in.Body.ID}
	switch in.Body.Type {
	case "init":
		go func() {
			for range time.Tick(100 * time.Millisecond) {
				guard.Lock()
				peer := in.Body.Names[rand.Intn(len(in.Body.Names))]
				emit(in.Dest, peer, map[string]any{"type": "all", "messages": list()})
				guard.Unlock()
			}
		}()
	case "all":
		for _, value := range in.Body.Messages {
			values[value] = true
		}
		return
	case "broadcast":
		values[in.Body.Message] = true
	case "read":
		out["messages"] = list()
	}
	emit(in.Dest, in.Src, out)
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		log.Printf("in %s", lines.Bytes())
		var in envelope
		json.Unmarshal(lines.Bytes(), &in)
		go serve(in)
	}
}
