// Locks in the positions and on the operands that Go allows.
package main

import (
	"fmt"
	"runtime"
	s "sync"

	"old"
)

type alias = s.RWMutex
type inner struct{ alias }
type outer struct{ *inner }
type custom struct{}

func (custom) Lock()   {}
func (custom) Unlock() {}

var sync, calls = "the name of a package, é", 0
var shards [2]s.Mutex
var early = func() int { shards[0].Lock(); defer shards[0].Unlock(); return 1 }()

func shard() *s.Mutex { calls++; return &shards[1] }

func generic[L s.Locker](l L) { l.Lock(); l.Unlock() }

func recovers(m *s.Mutex) (result any) {
	m.Lock()
	defer func() { result = recover(); m.Unlock() }()
	panic("recovered")
}

func main() {
	o, t := outer{&inner{}}, old.T{}
	o.
		RLock()
	o.RUnlock()
	shard().Lock()
	shard().Unlock()
	(*shard()).Lock()
	(*shard()).Unlock()
	t.Lock()
	t.Unlock()
	old.F(&t)
	generic(o)
	custom{}.Unlock()
	if new(s.Mutex).Lock(); calls < 0 {
		goto end
	}
	(*s.Mutex).Lock(new(s.Mutex))
	go new(s.Mutex).Lock()
	defer new(s.Mutex).Lock()
	switch o.Lock(); {
	case true:
		shards[0].Lock()
		shards[0].Unlock()
	}
end:
	t.Lock()
	_, _, line, _ := runtime.Caller(0)
	fmt.Println(sync, calls, early, recovers(shard()), line)
}
