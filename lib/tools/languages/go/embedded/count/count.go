// Package count increments line counters. The rewriter appends the code from the line directive on
// to one file in each of the user's packages.
package count

//line gyre_switches.go:1

// _gyreCount is hidden from the race detector. It is not atomic, because the detector would take that
// for synchronization, and miss the user's races. Virtual time runs one thread at a time, so no count
// is lost. It has no stack check, at which Go could switch goroutines.
//
//go:norace
//go:nosplit
func _gyreCount(count *uint64) { *count++ }
