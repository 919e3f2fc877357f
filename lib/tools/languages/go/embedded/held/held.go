// Package held records the locks that a call leaves held. The rewriter appends the code from the
// line directive on to one file in each package with a lock, and adds the same imports. The code
// has no locks, atomics or system calls, which would change the run. unreleased.ts reads its list.
package held

import (
	_gyreRuntime "runtime"
	_gyreSync "sync"
)

//line gyre_switches.go:1
type _gyreLock struct {
	mutex interface{}
	place string // as JSON
	line  int
	isRW  bool
}

// _gyreRecord is a lock that has been left held at some time.
type _gyreRecord struct {
	next   *_gyreRecord
	isLeft bool
	_gyreLock
}

var _gyreRecords = struct {
	mark  [16]byte
	first *_gyreRecord
}{mark: [16]byte{255, 'G', 'y', 'r', 'e', '\'', 's', ' ', 'h', 'o', 'l', 'd', 'i', 'n', 'g', 's'}}

// _gyreCall has the locks that one call holds. It lives on the stack, and ignores any further ones.
type _gyreCall struct {
	last    _gyreLock
	count   int
	locks   [8]_gyreLock
	records [8]*_gyreRecord
}

// mutex and rwMutex precede each operation. For an Unlock, the line is 0.
func (c *_gyreCall) mutex(m *_gyreSync.Mutex, line int, place string) *_gyreSync.Mutex {
	c.begin(_gyreLock{m, place, line, false})
	return m
}

func (c *_gyreCall) rwMutex(m *_gyreSync.RWMutex, line int, place string) *_gyreSync.RWMutex {
	c.begin(_gyreLock{m, place, line, true})
	return m
}

// begin marks the mutex as left while the call waits for it, if an earlier round of a loop took it.
func (c *_gyreCall) begin(lock _gyreLock) {
	c.last = lock
	for i := 0; i < c.count; i++ {
		if c.locks[i].mutex == lock.mutex && 0 < lock.line && lock.line <= c.locks[i].line {
			c.leave(i)
		}
	}
}

func (c *_gyreCall) took() {
	for _, record := range c.records {
		if record != nil {
			record.isLeft = false
		}
	}
	if c.count < 8 {
		c.locks[c.count], c.records[c.count] = c.last, nil
		c.count++
	}
}

func (c *_gyreCall) released(mutex interface{}) {
	for i := c.count - 1; i >= 0; i-- {
		if c.locks[i].mutex == mutex {
			for c.count--; i < c.count; i++ {
				c.locks[i], c.records[i] = c.locks[i+1], c.records[i+1]
			}
			return
		}
	}
	// It has released the lock of another call.
	for record := _gyreRecords.first; record != nil; record = record.next {
		record.isLeft = record.isLeft && record.mutex != mutex
	}
}

// end is deferred first, so it runs after all deferred Unlocks.
func (c *_gyreCall) end() {
	for i := 0; i < c.count && !_gyrePanics(); i++ {
		c.leave(i)
	}
}

// _gyrePanics reports whether a panic runs the deferred calls. It may have skipped a correct Unlock.
func _gyrePanics() bool {
	for skip := 2; skip < 4; skip++ { // the compiler may add a wrapper
		pc, _, _, _ := _gyreRuntime.Caller(skip)
		if _gyreRuntime.FuncForPC(pc).Name() == "runtime.gopanic" {
			return true
		}
	}
	return false
}

func (c *_gyreCall) leave(i int) {
	if c.records[i] == nil {
		c.records[i] = &_gyreRecord{_gyreLock: c.locks[i]}
		c.records[i].next, _gyreRecords.first = _gyreRecords.first, c.records[i]
	}
	c.records[i].isLeft = true
}
