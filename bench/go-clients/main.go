// Measures one server once with etcd's Go client, and prints a line for each metric: its name, a tab, and its value.
// bench/figures.py runs it in a network namespace, and bench/README.md says what the workloads do.
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"time"
)

func main() {
	workload := flag.String("workload", "", "handshake, sessions or peak")
	keyType := flag.String("key", "P-256", "of all certificates: P-256 or RSA")
	isPlain := flag.Bool("plain", false, "use no TLS")
	clientCount := flag.Int("clients", 500, "how many connect, in handshake and sessions")
	loadNames := flag.String("loads", "", "those of peak to run, separated by commas (default all)")
	duration := flag.Duration("duration", 3*time.Second, "of each load of peak")
	flag.Parse()
	chosen, isKnown := findLoads(*loadNames)
	measure := map[string]func(*cluster){
		"handshake": func(servers *cluster) { measureHandshakes(servers, *clientCount) },
		"sessions":  func(servers *cluster) { measureSessions(servers, *clientCount) },
		"peak":      func(servers *cluster) { measurePeak(servers, chosen, *duration) },
	}[*workload]
	if measure == nil || !isKnown || *keyType != "P-256" && *keyType != "RSA" || *clientCount < 1 || flag.NArg() == 0 {
		fmt.Fprintln(os.Stderr, "usage: go-clients --workload NAME [OPTION...] SERVER [ARGUMENT...]")
		flag.PrintDefaults()
		os.Exit(2)
	}

	debug.SetGCPercent(400) // The clients' collector should leave the CPUs to the servers.
	folder := must(os.MkdirTemp("", "netcd-go-clients-"))
	servers := newCluster(flag.Args(), folder, *keyType, *isPlain)
	measure(servers)
	servers.stop()
	check(os.RemoveAll(folder)) // After a failure it stays, with the members' logs.
}

func report(metric string, value float64) { fmt.Printf("%s\t%.2f\n", metric, value) }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
