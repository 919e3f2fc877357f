// Package count increments line counters. The rewriter appends the code from the line directive on
// to one file in each of the user's packages.
package count

//line gyre_switches.go:1

// _gyreCount is hidden from the race detector. It is not atomic, because the detector would take that
// for synchronization, and miss the user's races. Counts are read only in virtual time, which runs
// one thread at a time, so none is lost. It has no stack check, at which Go could switch goroutines.
//
//go:norace
//go:nosplit
func _gyreCount(count *uint64) { *count++ }
