// An id generator with a race between two locked sections. Its argument chooses a variant.
package main

import (
	"os"
	"sync"
)

var mutex sync.Mutex
var first, second, requests int

func get(count *int) int {
	mutex.Lock()
	defer mutex.Unlock()
	return *count
}

func set(count *int, n int) {
	mutex.Lock()
	*count = n
	mutex.Unlock()
}

func main() {
	node := NewNode()
	node.Handle("generate", func(Body) Body {
		a, b := get(&first), 0
		get(&requests) // a switch here suffices too, but this line is not at fault
		set(&first, a+1)
		if os.Args[1] == "twice" { // only a switch in each counter repeats an id
			b = get(&second)
			set(&second, b+1)
		}
		return Body{"id": a*1000 + b}
	})
	node.Run()
}
