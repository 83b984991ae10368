package main

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	busyKey, busyValueBytes = "busy", 100_000
	busyPutsPerReader       = 160
)

// stopReaders lets watchers of a busy key stop reading one after another, as paused machines do. Each has resumed at the key's last put.
// It returns their clients, and a function with which the last of them reads all its events after all.
func (r *run) stopReaders() (clients []client, readAgain func()) {
	var next func() (int, error)
	value := valueOf(busyValueBytes)
	for reader := 0; reader < r.stoppedReaders; reader++ {
		client := dialGrpc(r.member)
		clients = append(clients, client)
		put := func(int) { r.measure("put", func() error { return client.put(busyKey, value) }) }
		put(0)
		r.measure("connect", func() (err error) {
			next, err = client.createWatch(withKey(busyKey).withNumber(watchStartField, client.revision()))
			return err
		})
		inParallel(busyPutsPerReader, put)
	}
	return clients, func() {
		for left := 1 + busyPutsPerReader; next != nil && left > 0; {
			events, err := next()
			if err != nil {
				r.fail("event", err)
				return
			}
			left -= events
		}
	}
}

func (r *run) putLargeValues(client client) {
	value := valueOf(r.largeValueBytes)
	inParallel(r.largeValues, func(n int) { r.measure("put", func() error { return client.put(largeKey(n), value) }) })
}

// getLargeValues asks for all of them at once, when they have been saved.
func (r *run) getLargeValues(actors *sync.WaitGroup, clients []client) {
	spawnEach(actors, r.largeValues, func(n int) {
		r.sleepUntil(2 * time.Second)
		r.measure("large get", func() error {
			exists, err := clients[n%r.getters].exists(largeKey(n))
			if err == nil && !exists {
				return errors.New("the key is missing")
			}
			return err
		})
	})
}

func largeKey(n int) string { return fmt.Sprint("large/", n) }
