// $ gyre test 2 --node-count 1 --time-limit 1 --rate 3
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

func reply(to message, body map[string]any) {
	body["in_reply_to"] = to.Body["msg_id"]
	json.NewEncoder(os.Stdout).Encode(message{to.Dest, to.Src, body})
}

func main() {
	input := json.NewDecoder(os.Stdin)
	id := int64(1) << 60
	for m := (message{}); input.Decode(&m) == nil; id++ {
		if m.Body["type"] == "init" {
			reply(m, map[string]any{"type": "init_ok"})
		} else {
			// Bug: a float has only 53 bits.
			reply(m, map[string]any{"type": "generate_ok", "id": float64(id)})
		}
	}
}
