// A correct echo node that computes for up to 2 ms before it starts each handler.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"math/rand"
	"os"
	"time"
)

func answer(line []byte, arrived time.Time) {
	if late := time.Since(arrived); late > time.Second {
		log.Fatal("a handler started after ", late)
	}
	var request struct {
		Src, Dest string
		Body      map[string]any
	}
	json.Unmarshal(line, &request)
	body := request.Body
	body["type"], body["in_reply_to"] = body["type"].(string)+"_ok", body["msg_id"]
	json.NewEncoder(os.Stdout).Encode(map[string]any{"src": request.Dest, "dest": request.Src, "body": body})
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		arrived := time.Now()
		for work := time.Duration(rand.Intn(2e6)); time.Since(arrived) < work; {
		}
		go answer([]byte(lines.Text()), arrived)
	}
}
