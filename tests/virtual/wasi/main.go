// An echo node that uses the system as solutions do. Usage: node files|signals|panic
package main

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"time"
)

const logLine = "one of the many lines that a solution writes to its log file\n"
const logLines = 100_000

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func useFiles() {
	file := must(os.OpenFile("/tmp/node.log", os.O_CREATE|os.O_WRONLY|os.O_TRUNC|os.O_APPEND, 0o644))
	for i := 0; i < logLines; i++ {
		must(file.WriteString(logLine))
	}
	must(0, file.Sync())
	must(0, file.Close())
	must(0, os.MkdirAll("logs/old", 0o755))
	must(0, os.Rename("node.log", "logs/old/node.log"))
	if string(must(os.ReadFile("/tmp/logs/old/node.log"))) != strings.Repeat(logLine, logLines) {
		panic("the log has changed")
	}
	must(0, os.RemoveAll("logs"))
	must(0, os.Remove(must(os.CreateTemp("", "node")).Name()))
	if len(must(os.ReadDir("."))) != 0 {
		panic("files are left")
	}
}

func main() {
	mode := os.Args[1]
	switch mode {
	case "files":
		useFiles()
	case "signals":
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
	random := make([]byte, 8)
	must(rand.Read(random))
	log.Printf("%x %d", random, time.Now().UnixNano())
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var request struct {
			Src, Dest string
			Body      map[string]any
		}
		must(0, input.Decode(&request))
		body := request.Body
		if body["type"] == "echo" && mode == "panic" {
			panic("boom")
		}
		reply := map[string]any{"type": fmt.Sprint(body["type"], "_ok"), "in_reply_to": body["msg_id"]}
		if body["type"] == "echo" {
			reply["echo"] = body["echo"]
		}
		must(0, json.NewEncoder(os.Stdout).Encode(map[string]any{"src": request.Dest, "dest": request.Src, "body": reply}))
	}
}
