// $ gyre test 3c --node-count 2 --time-limit 1
package main

import (
	"encoding/json"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	peerOf := map[string]string{"n0": "n1", "n1": "n0"}
	seen := []any{}
	for m := (message{}); input.Decode(&m) == nil; m = (message{}) {
		kind := m.Body["type"].(string)
		reply := map[string]any{"type": kind + "_ok", "in_reply_to": m.Body["msg_id"]}
		if value, ok := m.Body["message"]; ok {
			seen = append(seen, value)
		}
		if kind == "broadcast" {
			tell := map[string]any{"type": "tell", "message": m.Body["message"]}
			// Bug: a lost message is never sent again.
			output.Encode(message{m.Dest, peerOf[m.Dest], tell})
		}
		if kind == "read" {
			reply["messages"] = seen
		}
		if kind != "tell" {
			output.Encode(message{m.Dest, m.Src, reply})
		}
	}
}
