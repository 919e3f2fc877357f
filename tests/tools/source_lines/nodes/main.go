// A broadcast node whose messages name the lines that sent them. Its argument adds a bug.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"
)

type fields = map[string]any

type message struct {
	Src, Dest string
	Body      struct {
		Type    string
		MsgID   int      `json:"msg_id"`
		NodeIDs []string `json:"node_ids"`
		Message int
	}
}

var (
	mutex, output  sync.Mutex
	id             string
	peers          []string
	values         = []int{}
	unacknowledged []int
	bug            = os.Args[len(os.Args)-1]
)

func here() int {
	_, _, line, _ := runtime.Caller(1)
	return line
}

func write(dest string, body fields) {
	line, err := json.Marshal(fields{"src": id, "dest": dest, "body": body})
	if err != nil {
		log.Print(err)
	}
	output.Lock()
	defer output.Unlock()
	os.Stdout.Write(line)
	os.Stdout.Write([]byte{'\n'})
}

// The compiler inlines this function, and the next one.
func send(dest string, body fields) {
	write(dest, body)
}

func sendOdd(peer string, body fields) {
	send(peer, body) // forward
}

func reply(m message, body fields) {
	body["type"] = m.Body.Type + "_ok"
	body["in_reply_to"] = m.Body.MsgID
	send(m.Src, body)
}

func forward[T any](peer string, value int, padding T) {
	if value%2 == 0 {
		go send(peer, fields{"type": "gossip", "message": value, "pad": padding, "line": here()}) // forward
	} else {
		sendOdd(peer, fields{"type": "gossip", "message": value, "line": 59})
	}
}

func retry() {
	for range time.Tick(500 * time.Millisecond) {
		send(peers[0], fields{"type": "ping", "ns": time.Now().Nanosecond(), "line": here()})
		for _, value := range unacknowledged {
			forward(peers[0], value, 0) // never
		}
	}
}

func handle(m message) {
	mutex.Lock()
	defer mutex.Unlock()
	switch m.Body.Type {
	case "init":
		id, peers = m.Dest, m.Body.NodeIDs
		reply(m, fields{})
		go retry()
	case "topology":
		reply(m, fields{})
	case "echo":
		reply(m, fields{"echo": "another workload"})
	case "broadcast":
		for _, peer := range peers {
			forward(peer, m.Body.Message, strings.Repeat("é", 3000))
		}
		reply(m, fields{})
	case "gossip":
		values = append(values, m.Body.Message)
		if bug == "flood" { for _, peer := range peers { send(peer, fields{"type": "gossip", "message": m.Body.Message, "line": here()}) } } // flood
	case "read":
		if bug == "print" { fmt.Println("reading") } // print
		if bug == "null" { reply(m, fields{"messages": "none"}); return } // null
		reply(m, fields{"messages": values})
	}
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		json.Unmarshal(lines.Bytes(), &m)
		go handle(m)
	}
	log.Print("the input has ended")
}
