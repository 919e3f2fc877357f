// Solves challenge 1. The argument "crash" or "leak" adds that fault.
package main

import (
	"bufio"
	"encoding/json"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var kept []any

func main() {
	fault := os.Args[len(os.Args)-1]
	output := json.NewEncoder(os.Stdout)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var request message
		json.Unmarshal(input.Bytes(), &request) // leaks here
		kind := request.Body["type"].(string)
		reply := map[string]any{"type": kind + "_ok", "in_reply_to": request.Body["msg_id"]}
		if kind == "echo" {
			reply["echo"] = request.Body["echo"]
			if fault == "crash" {
				reply["echo"] = request.Body["echo"].(float64) // crashes here
			}
		}
		if fault == "leak" {
			kept = append(kept, request.Body)
		}
		output.Encode(message{request.Dest, request.Src, reply})
	}
}
