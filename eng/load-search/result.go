package main

import (
	"fmt"
	"sort"
	"strings"
	"sync"
	"time"
)

type verdict string

const (
	passed    verdict = "passed"
	failed    verdict = "FAILED"
	notServed verdict = "no verdict: etcd does not serve this load either"
)

// A result has the longest wait and the failures of one run, for each kind of operation.
type result struct {
	mutex      sync.Mutex
	isFinal    bool // The run has ended, so the errors of closing its clients do not count.
	longest    map[string]time.Duration
	failures   map[string]int
	firstError map[string]error
	peakBytes  int
}

func newResult() *result {
	return &result{longest: map[string]time.Duration{}, failures: map[string]int{}, firstError: map[string]error{}}
}

// measure runs an operation, and returns whether it succeeded.
func (r *result) measure(kind string, operation func() error) bool {
	began := time.Now()
	err := operation()
	r.waited(kind, time.Since(began))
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
	return fmt.Sprintf("peak %d MiB; longest waits in s: %s", r.peakBytes>>20, strings.Join(waits, ", "))
}

func (r *result) describeFailures(server string) (lines []string) {
	for _, kind := range sortedKinds(r.failures) {
		lines = append(lines, fmt.Sprintf("%s: %d failed at %s, first: %.200v", kind, r.failures[kind], server, r.firstError[kind]))
	}
	return lines
}

// judge applies the rule: where etcd serves a load, nothing fails at netcd, and no wait is both over a second and twice etcd's.
// No load excuses a member that exits or outgrows its container.
func judge(netcd, etcd *result) (verdict, []string) {
	reasons := netcd.describeFailures("netcd")
	for _, kind := range sortedKinds(netcd.longest) {
		if ours, theirs := netcd.longest[kind], etcd.longest[kind]; ours > time.Second && ours > 2*theirs {
			reasons = append(reasons, fmt.Sprintf("%s: waited %.2f s, at etcd %.2f s", kind, ours.Seconds(), theirs.Seconds()))
		}
	}
	switch {
	case len(reasons) == 0:
		return passed, etcd.describeFailures("etcd")
	case len(etcd.failures) > 0 && netcd.failures[memberKind] == 0:
		return notServed, append(reasons, etcd.describeFailures("etcd")...)
	default:
		return failed, reasons
	}
}

func sortedKinds[T any](byKind map[string]T) (kinds []string) {
	for kind := range byKind {
		kinds = append(kinds, kind)
	}
	sort.Strings(kinds)
	return kinds
}
