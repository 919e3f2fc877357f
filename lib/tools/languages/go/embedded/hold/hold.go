//go:build wasip1

// Package hold lets Gyre delay a goroutine before a lock. The rewriter appends the code from the
// line directive on to one file in each package with a lock, and adds the same imports.
// HOLD_IMPORT in lib/tools/languages/runtime.ts describes the imported function.
package hold

import (
	_gyreRuntime "runtime"
	_gyreDebug "runtime/debug"
	_gyreTime "time"
)

//line gyre_switches.go:1
//go:wasmimport gyre hold
func _gyreHoldNs(place int32) int32

func _gyreHold() {
	ns := _gyreHoldNs(0)
	if ns == -1 { // askPlace
		var stack [16]uintptr
		var hash int32
		for _, pc := range stack[:_gyreRuntime.Callers(2, stack[:])] {
			hash = hash*16777619 + int32(pc)
		}
		ns = _gyreHoldNs(hash<<1 | 1)
	}
	if ns == -2 { // printStack
		_gyreDebug.PrintStack()
	}
	_gyreTime.Sleep(_gyreTime.Duration(ns))
}
