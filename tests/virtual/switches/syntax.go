// Locks in each position that Go allows. The test expects a switch in exactly the lines that end with "// switch".
package main // with a comment

import (
	"fmt"
	"math/rand"
	"runtime"
	s "sync"
	. "sync/atomic"
	clock "time"

	"example/lib"
)

type guarded[T any] struct {
	s.RWMutex
	value T
}

func (g *guarded[T]) get() T { g.RLock(); defer g.RUnlock(); return g.value } // switch

var time = "the name of a package, é"
var early = func() int64 { return AddInt64(new(int64), 1) }() // switch
var outside = AddInt64(new(int64), 2)

func last(c chan int) int {
	select { // switch
	case x := <-c:
		return x
	case c <- 1:
		return <-c // switch
	}
}

func recovers(n *Int32) (result any) {
	defer func() { result = recover() }()
	defer n.Add(1) // switch
	panic("recovered")
}

func main() {
	rand.Seed(1)
	var g guarded[int]
	var m s.Map
	var n Int32
	var p Pointer[int]
	var locker s.Locker = &g
	c := make(chan int, 9)
	clock.Now().Add(1)
	new(s.WaitGroup).Add(1)
	locker.Lock()    // switch
	if g.TryLock() { // switch
		panic("locked twice")
	} else if _, ok := m.LoadOrStore(1, 2); !ok {
		g.Unlock()
	}
	go func() { c <- 1; close(c) }() // switch
outer: // switch
	for range c { // switch
		for i := n.Load(); !n.CompareAndSwap(i, 5); n.Add(1) { // switch
		}
		continue outer
	}
again:
	n.Add(1)                  // switch
	switch x := n.Load(); x { // switch
	case 6:
		goto again
	case n.Load():
		p.Store(nil) // switch
		fallthrough
	default:
	}
	switch v, _ := m.Load(1); v.(type) { // switch
	case int:
		var x, ok = <-c // switch
		fmt.Println(x, ok)
	}
	for range []int{1} {
	}
	_, _, line, _ := runtime.Caller(0)
	fmt.Println(g.get(), time, early, outside, last(make(chan int, 1)), recovers(&n), lib.Next(), line, rand.Int())
	fmt.Println(n.Load()) // switch
}
