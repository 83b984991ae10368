package main

import (
	"fmt"
	"math/rand"
	"strings"
)

// These bounds keep a load within what etcd serves on two cores.
const (
	putsMax        = 1200
	eventsMax      = 60_000
	storedBytesMax = 20_000_000
	grpcBytesMax   = 500_000_000 // for the events, and again for the lists
	jsonBytesMax   = 100_000_000
	listedKeysMax  = 600_000
	listRoundsMax  = 3
)

// The seeds from here on draw large responses and readers that stop.
const firstLargeSeed = 1001

// A load is what the clients of one run do. They all use the same member.
type load struct {
	seed    int64
	members int
	api     string // gRPC, JSON or v2
	tlsKey  string // RSA, ECDSA, or empty without TLS

	clients        int // They keep their connections.
	watchersPerKey int // Unless zero, each client watches one key.
	previousValues bool
	slowReaders    int
	leaseHolders   int

	puts       int
	valueBytes int

	listers        int // They all list at the same time, in each round.
	listRounds     int
	listKeys       int
	listValueBytes int

	shortWorkers int // Each opens a new connection for each request.

	smallWindows    bool // The gRPC clients keep their first flow-control windows.
	largeValues     int  // They are all different, and are all asked for at once.
	largeValueBytes int
	getters         int
	stoppedReaders  int // They have stopped before the other clients connect.
}

// drawLoad always returns the same load for a seed. Add new draws at the end, so that known seeds keep their meaning.
func drawLoad(seed int64) load {
	random := rand.New(rand.NewSource(seed))
	if seed >= firstLargeSeed {
		return drawLargeLoad(seed, random)
	}
	l := load{seed: seed}
	l.members = oneOf(random, 1, 1, 3)
	l.api = oneOf(random, "gRPC", "gRPC", "gRPC", "JSON", "v2")
	l.tlsKey = oneOf(random, "", "", "RSA", "ECDSA")
	l.clients = oneOf(random, 10, 100, 300, 1000, 1000, 2000)
	l.watchersPerKey = least(l.clients, oneOf(random, 0, 1, 10, 100, l.clients, l.clients, l.clients))
	l.previousValues = oneOf(random, false, false, false, true) || l.api == "v2"
	l.slowReaders = l.clients * oneOf(random, 0, 0, 1, 10) / 100
	l.leaseHolders = l.clients * oneOf(random, 0, 10, 100) / 100
	l.puts = oneOf(random, 6, 120, putsMax)
	l.valueBytes = oneOf(random, 100, 1000, 10_000, 100_000, 400_000, 1_000_000)
	l.listers = l.clients * oneOf(random, 0, 0, 10, 100, 100) / 100
	l.listKeys = oneOf(random, 20, 200, 200, 1000)
	l.listValueBytes = oneOf(random, 100, 1000, 1000, 5000)
	l.shortWorkers = oneOf(random, 0, 0, 0, 4, 16, 16, 64)
	return l.bounded()
}

// drawLargeLoad takes four kinds in turn. Little else happens in each, or that would hide its costs.
func drawLargeLoad(seed int64, random *rand.Rand) load {
	l := load{seed: seed, members: 1, api: "gRPC", clients: 10, puts: 6, valueBytes: 100}
	l.smallWindows = oneOf(random, true, true, false)
	switch (seed - firstLargeSeed) % 4 {
	case 0:
		l.largeValueBytes = oneOf(random, 300_000, 600_000, 1_400_000)
		l.largeValues = 60_000_000 / l.largeValueBytes
		l.getters = oneOf(random, 1, l.clients)
	case 1:
		l.smallWindows = true
		l.listers = oneOf(random, 1, l.clients)
		l.listValueBytes = oneOf(random, 1000, 5000, 100_000)
		l.listKeys = 2_000_000 / l.listValueBytes
		l.listRounds = grpcBytesMax / l.listBytes() / l.listers
	case 2:
		l.stoppedReaders = oneOf(random, 3, 2)
	default:
		l.stoppedReaders = oneOf(random, 8, 12)
		l.clients, l.watchersPerKey = 2000, 1
	}
	return l
}

func (l load) bounded() load {
	bytesMax, keysMax := grpcBytesMax, listedKeysMax
	if l.api != "gRPC" {
		bytesMax, keysMax = jsonBytesMax, listedKeysMax/5
	}
	if copies := l.watchersPerKey; copies > 0 {
		if l.previousValues {
			copies *= 2
		}
		l.valueBytes = least(l.valueBytes, bytesMax/copies)
		l.puts = least(l.puts, eventsMax/l.watchersPerKey, bytesMax/copies/l.valueBytes)
	}
	l.puts = least(l.puts, storedBytesMax/l.valueBytes)

	if l.listers == 0 {
		l.listKeys = 0
		return l
	}
	listsMax := least(bytesMax/l.listBytes(), keysMax/l.listKeys)
	l.listers = least(l.listers, listsMax)
	l.listRounds = least(listRoundsMax, listsMax/l.listers)
	return l
}

func (l load) listBytes() int { return l.listKeys * l.listValueBytes }

// keys is the number of keys that the puts go to in turn.
func (l load) keys() int {
	if l.watchersPerKey == 0 {
		return l.clients
	}
	return l.clients / l.watchersPerKey
}

// memoryBytes is the size of the container: a little less than docs/sizing.md asks for.
func (l load) memoryBytes() int {
	connections, connectionBytes := l.clients+l.shortWorkers, 12<<10
	switch {
	case l.api == "gRPC" && l.tlsKey != "":
		connectionBytes = 120 << 10
	case l.api == "gRPC" || l.tlsKey != "":
		connectionBytes = 60 << 10
	}
	if l.api != "gRPC" && l.watchersPerKey > 0 {
		connections += l.clients // In HTTP/1.1, a watch takes a connection of its own.
	}

	total := 200<<20 + 600*(l.puts+l.listKeys+l.leaseHolders) + 2*connections*connectionBytes
	stored := l.puts*l.valueBytes + l.listBytes()
	if l.api == "v2" {
		total += 2 * stored
	} else if l.listers > 0 {
		total += stored
	}
	return total
}

func (l load) String() string {
	var parts []string
	add := func(applies bool, format string, values ...any) {
		if applies {
			parts = append(parts, fmt.Sprintf(format, values...))
		}
	}
	add(true, "%d x %d MiB, %d %s clients", l.members, l.memoryBytes()>>20, l.clients, l.api)
	add(l.tlsKey != "", "TLS with %s", l.tlsKey)
	add(true, "%d puts of %d B", l.puts, l.valueBytes)
	add(l.watchersPerKey > 0, "%d watchers per key", l.watchersPerKey)
	add(l.watchersPerKey > 0 && l.previousValues, "previous values")
	add(l.watchersPerKey > 0 && l.slowReaders > 0, "%d slow readers", l.slowReaders)
	add(l.listers > 0, "%d x %d lists of %d x %d B", l.listRounds, l.listers, l.listKeys, l.listValueBytes)
	add(l.leaseHolders > 0, "%d leases", l.leaseHolders)
	add(l.shortWorkers > 0, "%d workers without keep-alive", l.shortWorkers)
	add(l.smallWindows, "windows of 64 KiB")
	add(l.largeValues > 0, "%d clients get %d values of %d B", l.getters, l.largeValues, l.largeValueBytes)
	add(l.stoppedReaders > 0, "%d readers that stop", l.stoppedReaders)
	return strings.Join(parts, ", ")
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.Intn(len(choices))] }

func least(first int, others ...int) int {
	for _, other := range others {
		if other < first {
			first = other
		}
	}
	return first
}
