// Command load-search draws client loads from seeds, and runs them on netcd and etcd. Start it with eng/checks/load-search/run.sh.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
)

var (
	etcdProgram     = flag.String("etcd", "", "the etcd to compare with")
	releasedProgram = flag.String("released", "", "a release of netcd to compare with too, also in its costs")
	outputFolder    = flag.String("output", "", "the folder for the members' logs")
	listOnly        = flag.Bool("list", false, "print the loads without running them")
	alwaysEtcd      = flag.Bool("always-etcd", false, "run etcd even if netcd's result needs no comparison")
)

func main() {
	flag.Parse()
	if flag.NArg() == 0 || os.Getpid() != 1 {
		must(fmt.Errorf("usage: eng/checks/load-search/run.sh [--list] [--always-etcd] [--released NETCD] NETCD [SEED | FIRST-LAST]..."))
	}
	netcd, seeds := flag.Arg(0), parseSeeds(flag.Args()[1:])
	for _, program := range []string{netcd, *releasedProgram} {
		if program != "" && !*listOnly {
			_, err := exec.LookPath(program)
			must(err)
		}
	}
	prepareNamespaces()

	// Untouched, so it takes no memory. It makes collections rare, which would take the CPU from the servers.
	ballast := make([]byte, 512<<20)
	defer runtime.KeepAlive(ballast)

	seedsBy := map[verdict][]int64{}
	for _, seed := range seeds {
		load := drawLoad(seed)
		fmt.Printf("seed %d: %v\n", seed, load)
		if !*listOnly {
			verdict, reasons := search(load, netcd)
			report(load, netcd, verdict, reasons)
			seedsBy[verdict] = append(seedsBy[verdict], seed)
		}
	}
	if *listOnly {
		return
	}
	fmt.Printf("load-search: %d passed, %d failed %v, %d not served by etcd either %v\n",
		len(seedsBy[passed]), len(seedsBy[failed]), seedsBy[failed], len(seedsBy[notServed]), seedsBy[notServed])
	// If etcd serves nothing either, the search or the machine is broken.
	if len(seedsBy[failed]) > 0 || len(seedsBy[passed]) == 0 {
		os.Exit(1)
	}
}

func report(load load, netcd string, verdict verdict, reasons []string) {
	fmt.Printf("  %s\n", verdict)
	for _, reason := range reasons {
		fmt.Printf("    %s\n", reason)
	}
	if verdict == passed {
		must(os.RemoveAll(logFolder(load)))
		return
	}
	arguments := fmt.Sprint(netcd, " ", load.seed)
	if *releasedProgram != "" {
		arguments = fmt.Sprint("--released ", *releasedProgram, " ", arguments)
	}
	fmt.Printf("  logs: %s\n  replay: eng/checks/load-search/run.sh %s\n", logFolder(load), arguments)
}

func parseSeeds(arguments []string) (seeds []int64) {
	if len(arguments) == 0 {
		arguments = []string{"1-100", "1001-1012"}
	}
	for _, argument := range arguments {
		bounds := strings.SplitN(argument, "-", 2)
		first, firstErr := strconv.ParseInt(bounds[0], 10, 32)
		last, lastErr := strconv.ParseInt(bounds[len(bounds)-1], 10, 32)
		if firstErr != nil || lastErr != nil || last < first {
			must(fmt.Errorf("%q is neither a seed nor a range such as 1-100", argument))
		}
		for seed := first; seed <= last; seed++ {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

func prepareNamespaces() {
	must(exec.Command("/usr/sbin/ip", "link", "set", "lo", "up").Run())
	// A shared disk is too noisy.
	must(syscall.Mount("tmpfs", workFolder(), "tmpfs", 0, ""))
	// Else the runtime compares the memory of our whole cgroup with a member's limit.
	must(syscall.Mount("tmpfs", "/sys/fs/cgroup", "tmpfs", 0, ""))
}

func workFolder() string { return filepath.Join(*outputFolder, "work") }

func logFolder(load load) string {
	return filepath.Join(*outputFolder, fmt.Sprint("seed-", load.seed))
}

// must ends the search at an error of its own. What a server does wrong goes into a result instead.
func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "load-search:", err)
		os.Exit(2)
	}
}
