package main

import (
	"fmt"
	"math"
)

type verdict string

const (
	passed    verdict = "passed"
	failed    verdict = "FAILED"
	notServed verdict = "no verdict: etcd does not serve this load either"
)

// A figure fails in the median of three pairs of runs, that is, in two of them.
const pairsMax, excessesMin = 3, 2

// A comparison collects the figures that were too high beside another server, with their values in each pair of runs.
type comparison map[string][]string

// search runs a load until it has a verdict. A failure decides at once, and so does a first pair without a figure that is too high.
func search(load load, netcd string) (verdict, []string) {
	excesses := comparison{}
	for pair := 1; ; pair++ {
		ours := runLoad(load, server{name: "netcd", program: netcd, memoryBytes: load.memoryBytes()})
		failures := ours.describeFailures()
		if ours.failures[memberKind] > 0 { // No load excuses a member that exits or outgrows its container.
			return failed, failures
		}

		isServed := false
		if *releasedProgram != "" {
			theirs := runLoad(load, server{name: "release", program: *releasedProgram, memoryBytes: load.memoryBytes()})
			if isServed = len(theirs.failures) == 0; isServed {
				excesses.addWaits(ours, theirs)
				excesses.addCosts(load, ours, theirs)
			}
		}
		needsEtcd := ours.hasLongWait() || (len(failures) > 0 && !isServed)
		if needsEtcd || *alwaysEtcd {
			theirs := runLoad(load, server{name: "etcd", program: *etcdProgram})
			if len(theirs.failures) == 0 {
				excesses.addWaits(ours, theirs)
			} else if !isServed && (len(failures) > 0 || len(comparison{}.addWaits(ours, theirs)) > 0) {
				return notServed, failures
			}
		}

		if reasons := append(failures, excesses.seenIn(excessesMin)...); len(reasons) > 0 {
			return failed, reasons
		}
		if len(excesses) == 0 || pair == pairsMax {
			return passed, excesses.seenIn(1)
		}
	}
}

func (c comparison) addWaits(ours, theirs *result) comparison {
	for kind, wait := range ours.longest {
		other := theirs.longest[kind].Seconds()
		c.check(kind+" wait in s", theirs, wait.Seconds(), other, math.Max(longWait.Seconds(), 2*other))
	}
	return c
}

func (c comparison) addCosts(load load, ours, theirs *result) {
	// A slower server gets fewer requests from the workers without keep-alive. And the collections that follow the puts for
	// stopped readers fall into the load only by chance.
	if 10*theirs.operations >= 9*ours.operations && load.stoppedReaders == 0 {
		c.check("CPU in s", theirs, ours.cpuSeconds, theirs.cpuSeconds, math.Max(1.2*theirs.cpuSeconds, theirs.cpuSeconds+0.3))
	}
	c.check("MB read", theirs, ours.readMB, theirs.readMB, 3*theirs.readMB+30)
	c.check("MB of db", theirs, ours.dbMB, theirs.dbMB, 1.25*theirs.dbMB+4)
}

func (c comparison) check(figure string, other *result, ours, theirs, limit float64) {
	if ours > limit {
		name := fmt.Sprintf("%s, netcd/%s", figure, other.server)
		c[name] = append(c[name], fmt.Sprintf("%.2f/%.2f", ours, theirs))
	}
}

// seenIn describes the figures that were too high in at least so many pairs.
func (c comparison) seenIn(pairs int) (lines []string) {
	for _, name := range sortedKinds(c) {
		if len(c[name]) >= pairs {
			lines = append(lines, fmt.Sprintf("%s: too high in %v", name, c[name]))
		}
	}
	return lines
}
