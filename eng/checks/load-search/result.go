package main

import (
	"fmt"
	"sort"
	"strings"
	"sync"
	"time"
)

// A shorter wait needs no comparison.
const longWait = time.Second

// A result has the longest wait and the failures of one run, for each kind of operation, and what the run has cost.
type result struct {
	server     string
	mutex      sync.Mutex
	isFinal    bool // The run has ended, so the errors of closing its clients do not count.
	longest    map[string]time.Duration
	failures   map[string]int
	firstError map[string]error
	peakBytes  int
	operations int
	cpuSeconds float64 // Of all members during the load.
	readMB     float64 // The same, from their files.
	dbMB       float64 // Zero without a defragmentation.
}

func newResult(server string) *result {
	return &result{server: server, longest: map[string]time.Duration{}, failures: map[string]int{}, firstError: map[string]error{}}
}

// measure runs an operation, and returns whether it succeeded.
func (r *result) measure(kind string, operation func() error) bool {
	began := time.Now()
	err := operation()
	r.waited(kind, time.Since(began))
	r.update(func() { r.operations++ })
	if err != nil {
		r.fail(kind, err)
	}
	return err == nil
}

func (r *result) waited(kind string, wait time.Duration) {
	r.update(func() {
		if wait > r.longest[kind] {
			r.longest[kind] = wait
		}
	})
}

func (r *result) fail(kind string, err error) {
	r.update(func() {
		if r.failures[kind]++; r.failures[kind] == 1 {
			r.firstError[kind] = err
		}
	})
}

func (r *result) finish() { r.update(func() { r.isFinal = true }) }

func (r *result) update(change func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !r.isFinal {
		change()
	}
}

func (r *result) String() string {
	var waits []string
	for _, kind := range sortedKinds(r.longest) {
		waits = append(waits, fmt.Sprintf("%s %.2f", kind, r.longest[kind].Seconds()))
	}
	costs := fmt.Sprintf("peak %d MiB, CPU %.2f s, read %.0f MB", r.peakBytes>>20, r.cpuSeconds, r.readMB)
	if r.dbMB > 0 {
		costs += fmt.Sprintf(", db %.1f MB", r.dbMB)
	}
	line := fmt.Sprintf("%-8s %s; longest waits in s: %s", r.server+":", costs, strings.Join(waits, ", "))
	return strings.Join(append([]string{line}, r.describeFailures()...), "\n    ")
}

func (r *result) describeFailures() (lines []string) {
	for _, kind := range sortedKinds(r.failures) {
		lines = append(lines, fmt.Sprintf("%s: %d failed at %s, first: %.200v", kind, r.failures[kind], r.server, r.firstError[kind]))
	}
	return lines
}

func (r *result) hasLongWait() bool {
	for _, wait := range r.longest {
		if wait > longWait {
			return true
		}
	}
	return false
}

func sortedKinds[T any](byKind map[string]T) (kinds []string) {
	for kind := range byKind {
		kinds = append(kinds, kind)
	}
	sort.Strings(kinds)
	return kinds
}
