// $ gyre test 3c --time-limit 3
package main

import (
	"bufio"
	"encoding/json"
	"os"
)

type object = map[string]any

var outbox, done = make(chan object, 100), make(chan bool)

func sender() {
	for {
		select {
		case message := <-outbox:
			json.NewEncoder(os.Stdout).Encode(message)
		case <-done:
			return
		}
	}
}

func main() {
	go sender()
	var nodes []any
	values := []any{}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var message object
		json.Unmarshal(input.Bytes(), &message)
		body, me := message["body"].(object), message["dest"]
		reply := object{"type": body["type"].(string) + "_ok", "in_reply_to": body["msg_id"]}
		switch body["type"] {
		case "init":
			nodes = body["node_ids"].([]any)
		case "tell":
			values = append(values, body["message"])
			continue
		case "broadcast":
			for _, node := range nodes {
				// Bug (quoted): a lost message is never sent again.
				outbox <- object{"src": me, "dest": node, "body": object{"type": "tell", "message": body["message"]}}
			}
		case "read":
			reply["messages"] = values
		}
		outbox <- object{"src": me, "dest": message["src"], "body": reply}
	}
}
