// An echo node whose argument chooses how its handlers use locks. A comment "left NAME" marks each
// line that leaves a lock held for which others wait. In all other cases, no line may be reported.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"time"
)

type store[T any] struct {
	sync.RWMutex
	value T
}

type server struct {
	*store[int]
	mu sync.Mutex
}

var (
	s      = &server{store: &store[int]{}}
	mu     sync.Mutex
	other  sync.Mutex
	rw     sync.RWMutex
	perKey = map[int]*sync.Mutex{0: {}, 1: {}}
	never  = make(chan bool)
	ready  = sync.NewCond(&mu)
)

func (s *server) add(i int) {
	s.mu.Lock() // left method
	if i == 2 {
		return
	}
	s.mu.Unlock()
}

func (s *store[T]) get(i int) T {
	s.RLock() // left reader
	if i == 2 {
		return s.value
	}
	defer s.RUnlock()
	return s.value
}

func use(l *sync.Mutex) { l.Lock(); l.Unlock() }

func write() { rw.Lock(); defer rw.Unlock() }

// Each function handles the request with the number i.
var cases = map[string]func(i int){
	"method": s.add,
	"reader": func(i int) {
		s.get(i)
		s.Lock()
		s.Unlock()
	},
	"writer": func(i int) {
		if i == 2 {
			rw.Lock() // left writer
			return
		}
		rw.RLock()
		rw.RUnlock()
	},
	"missing": func(i int) {
		func() { mu.Lock() }() // left missing
	},
	"key": func(i int) {
		perKey[i%2].Lock() // left key
		if i != 2 {
			perKey[i%2].Unlock()
		}
	},
	"continue": func(i int) {
		for round := 0; round < 2; round++ {
			mu.Lock()
			mu.Unlock()
			mu.Lock() // left continue
			if i == 2 {
				continue
			}
			mu.Unlock()
		}
	},
	"break": func(i int) {
		for {
			mu.Lock() // left break
			if i == 2 {
				break
			}
			mu.Unlock()
			return
		}
	},
	"deferred-in-loop": func(i int) {
		for round := 0; round < i; round++ {
			mu.Lock() // left deferred-in-loop
			defer mu.Unlock()
		}
	},
	"serial": func(i int) {
		mu.Lock() // left serial
	},

	"blocked": func(i int) {
		mu.Lock()
		<-never
		mu.Unlock()
	},
	"blocked-after-returns": func(i int) {
		mu.Lock()
		defer func() { mu.Unlock() }()
		if i == 2 {
			<-never
		}
	},
	"relocked": func(i int) {
		mu.Lock()
		defer mu.Unlock()
		mu.Unlock()
		mu.Lock()
		if i == 2 {
			<-never
		}
	},
	"twice": func(i int) {
		mu.Lock()
		defer mu.Unlock()
		mu.Lock()
		defer mu.Unlock()
	},
	"nested": func(i int) {
		mu.Lock()
		use(&mu)
		mu.Unlock()
	},
	"order": func(i int) {
		first, second := &mu, &other
		if i%2 == 0 {
			first, second = second, first
		}
		first.Lock()
		time.Sleep(time.Second)
		use(second)
		first.Unlock()
	},
	"readers-in-loop": func(i int) {
		if i > 1 {
			write()
		}
		for round := 0; round < 20; round++ {
			rw.RLock()
			defer rw.RUnlock()
		}
		<-never
	},
	"unwanted": func(i int) {
		if i == 1 {
			other.Lock()
			return
		}
		mu.Lock()
		<-never
		mu.Unlock()
	},
	"condition": func(i int) {
		ready.L.Lock()
		defer ready.L.Unlock()
		ready.Wait()
	},
	"panic": func(i int) {
		mu.Lock()
		time.Sleep(time.Second)
		if i == 1 {
			panic("with waiters")
		}
		mu.Unlock()
	},
}

func main() {
	name, i := os.Args[1], 0
	for input := bufio.NewScanner(os.Stdin); input.Scan(); i++ {
		var m struct {
			Src, Dest string
			Body      map[string]any
		}
		json.Unmarshal(input.Bytes(), &m)
		handle := func(i int) {
			if i > 0 {
				cases[name](i)
			}
			m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
			line, _ := json.Marshal(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
			os.Stdout.Write(append(line, '\n'))
		}
		if name == "serial" {
			handle(i)
		} else {
			go handle(i)
		}
	}
}
