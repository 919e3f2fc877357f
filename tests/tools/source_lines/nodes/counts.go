// An echo node whose lines say how often they run, for 10 requests. A line with "= ?" has no count.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"runtime"
	"sync"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

// The counters must not change the order of these two.
var first, order = remember("first"), ""
var second = func(text string) string { return text }(order)

var held sync.Mutex
var queue = make(chan int, 3)
var requests int

func remember(name string) string { // = 1 in the set-up
	order += name // = 1 in the set-up
	return name   // = 1 in the set-up
}

func forgetUnlock() { // = 10
	held.Lock()    // = 10
	_ = len(queue) // = 1
}

func enqueue(n int) {
	queue <- n // = 10
	_ = n      // = 3
}

func oversleep() {
	time.Sleep(time.Hour) // = 10
	println("awake")      // = 0
}

func survive(n int) {
	defer func() { // = 10
		if recover() != nil { // = 10
			_ = n // = 5
		}
	}()
	_ = 1 / (n % 2) // = 10
	_ = n           // = 5
}

func branch(n int) int {
	if n <= 2 { // = 10
		return 1 // = 2
	} else if m := n; m <= 5 { // = 8
		return 2 // = 3
	} else if n == 6 { // = 5
		return 3 // = 1
	} else { // = ?
		return 4 // = 4
	}
}

func choose(n int) {
	switch n { // = 10
	case 1: // = 1
		fallthrough // = 1
	case 2: // = 2
	default: // = 8
	}
	ready := make(chan int, 1)
	if n%5 == 0 {
		ready <- n // = 2
	}
	select { // = 10
	case <-ready: // = 2
	default: // = 8
	}
}

func loop[T any](rounds int, _ T) {
outer:
	for i := 0; ; i++ { // = 10
		for { // = 30
			if i == rounds { // = 30
				break outer // = 10
			}
			continue outer // = 20
		}
	}
again:
	for rounds > 0 { // = ?
		rounds--   // = 20
		goto again // = 20
	}
retry:
	rounds++ // = 30
	if rounds < 3 {
		goto retry // = 20
	}
	_ = []func(){ // = 10
		func() { println() }, // = ?
		func() {
			println() // = 0
		},
	}
}

func race() {
	var group sync.WaitGroup
	for i := 0; i < 4; i++ {
		group.Add(1)
		go func() { // = 40
			defer group.Done()
			for j := 0; j < 50; j++ {
				runtime.Gosched() // = 2000
			}
		}()
	}
	group.Wait()
}

func tick() {
	for i := 0; i < 3; i++ {
		time.Sleep(100 * time.Millisecond)
		_ = i // = 3 on a timer
	}
}

func end(how string) {
	switch how {
	case "fatal":
		log.Fatalf("after %d requests", requests) // exit fatal
	case "exit":
		os.Exit(3) // exit exit
	case "panic":
		panic(how)
	}
}

func main() {
	if second != "first" {
		os.Exit(1)
	}
	output := json.NewEncoder(os.Stdout)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); { // = 1 in the set-up
		var request message
		json.Unmarshal(input.Bytes(), &request)
		body := request.Body
		if body["type"] == "init" {
			body["type"] = "init_ok" // = 1 in the set-up
		} else if body["type"] = "echo_ok"; requests < 10 {
			requests++
			if requests == 1 {
				go tick() // = 1 for the first request
			}
			go forgetUnlock()
			go enqueue(requests)
			go oversleep()
			survive(requests)
			branch(requests)
			choose(requests)
			loop(2, "")
			race()
		} else {
			end(os.Args[1]) // exit caller
		}
		body["in_reply_to"] = body["msg_id"]
		output.Encode(message{request.Dest, request.Src, body})
	}
}
