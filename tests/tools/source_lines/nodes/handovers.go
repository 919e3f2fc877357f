// More cases for locks.go, with mutexes that one function locks and another unlocks.
package main

import "sync"

var helped, passed, returned, direct sync.Mutex

func lock()   { helped.Lock() }
func unlock() { helped.Unlock() }

func lockDirect() { direct.Lock() }

func acquire() func() {
	returned.Lock()
	return returned.Unlock
}

func init() {
	cases["helper"] = func(i int) {
		lock()
		defer unlock()
		<-never
	}
	cases["goroutine"] = func(i int) {
		passed.Lock()
		go func() {
			<-never
			passed.Unlock()
		}()
	}
	cases["returned"] = func(i int) {
		defer acquire()()
		<-never
	}
	cases["direct"] = func(i int) {
		direct.Lock()
		direct.Unlock()
		lockDirect()
		<-never
		direct.Unlock()
	}
	cases["beside"] = func(i int) {
		lock()
		unlock()
		mu.Lock() // left beside
	}
}
