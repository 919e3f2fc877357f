// $ gyre test 3b --time-limit 3 --node-count 2 --latency 10
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"strings"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func main() {
	output := json.NewEncoder(os.Stdout)
	input := bufio.NewScanner(os.Stdin)
	var nodes []any
	values := []any{}
	for input.Scan() {
		var m message
		json.Unmarshal(input.Bytes(), &m)
		kind := m.Body["type"].(string)
		answer := map[string]any{"type": kind + "_ok", "in_reply_to": m.Body["msg_id"]}
		switch kind {
		case "init":
			nodes = m.Body["node_ids"].([]any)
		case "read":
			answer["messages"] = values
		case "copy":
			values = append(values, m.Body["value"])
			continue
		case "broadcast":
			// Bug (quoted): the message grows without a bound.
			history := strings.Repeat("seen;", 2000*len(values))
			for _, node := range nodes {
				body := map[string]any{"type": "copy", "value": m.Body["message"], "history": history}
				output.Encode(message{m.Dest, node.(string), body})
			}
		}
		output.Encode(message{m.Dest, m.Src, answer})
	}
	if err := input.Err(); err != nil {
		log.Fatal(err)
	}
}
