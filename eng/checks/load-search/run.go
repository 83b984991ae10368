package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	setupTimeout     = 60 * time.Second
	setupWorkers     = 8
	loadDuration     = 7 * time.Second
	drainTimeout     = 15 * time.Second // What has not finished so long after the load has failed.
	renewedTTL       = 5 * time.Second
	abandonedTTL     = 3 * time.Second
	probeInterval    = 50 * time.Millisecond
	slowReadInterval = 2 * time.Second
	shortRequestsMax = 14_000 // Half of the ephemeral ports.
)

// A run is one load on one server.
type run struct {
	load
	*result
	member   endpoint
	began    time.Time
	putTimes []atomic.Int64 // When each put was sent, in nanoseconds since began.
}

func runLoad(load load, server server) *result {
	runtime.GC()
	r := &run{load: load, result: newResult(server.name), putTimes: make([]atomic.Int64, load.puts)}
	cluster := startCluster(load, server, r.result)
	defer cluster.stop()

	var err error
	if r.member, err = cluster.awaitMember(); err != nil {
		must(fmt.Errorf("%s: %w; see %s", server.name, err, logFolder(load)))
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	r.member.ctx = ctx
	r.member.smallWindows = load.smallWindows
	timeout := time.AfterFunc(setupTimeout, cancel)
	defer timeout.Stop()

	stopped, readAgain := r.stopReaders()
	clients, watches := r.connect()
	r.putLargeValues(clients[0])

	timeout.Reset(loadDuration + drainTimeout)
	cpuBefore, readBefore := cluster.usage()
	r.drive(clients, watches)
	cpuAfter, readAfter := cluster.usage()
	r.cpuSeconds, r.readMB = cpuAfter-cpuBefore, readAfter-readBefore

	timeout.Reset(setupTimeout)
	readAgain()
	if *releasedProgram != "" {
		r.defragment(cluster)
	}
	r.finish()
	for _, client := range append(clients, stopped...) {
		client.close()
	}
	fmt.Printf("  %v\n", r.result)
	return r.result
}

func (r *run) defragment(cluster *cluster) {
	operator := dialGrpc(r.member)
	defer operator.close()
	if err := operator.defragment(); err != nil {
		r.fail("defragmentation", err)
	}
	r.dbMB = cluster.dbMB()
}

// connect returns the load's clients and then one bystander, with each client's watch or nil.
func (r *run) connect() ([]client, []func() (int, error)) {
	kept := r.member
	kept.onClose = func() {
		if kept.ctx.Err() == nil {
			r.fail("connection", errors.New("closed by the server"))
		}
	}
	clients := make([]client, r.clients+1)
	watches := make([]func() (int, error), r.clients)
	inParallel(len(clients), func(n int) {
		r.measure("connect", func() error {
			clients[n] = dial(r.api, kept)
			if r.watchersPerKey > 0 && n < r.clients {
				next, err := clients[n].watch(watchedKey(n%r.keys()), r.previousValues)
				if err != nil {
					return err
				}
				watches[n] = next
			}
			_, err := clients[n].exists("ready")
			return err
		})
	})
	value := valueOf(r.listValueBytes)
	inParallel(r.listKeys, func(n int) {
		r.measure("put", func() error { return clients[n%r.clients].put(fmt.Sprint("listed/", n), value) })
	})
	return clients, watches
}

func (r *run) drive(clients []client, watches []func() (int, error)) {
	var actors sync.WaitGroup
	value := valueOf(r.valueBytes)
	r.began = time.Now()
	spawnEach(&actors, r.clients, func(n int) { r.readEvents(n, watches[n]) })
	spawnEach(&actors, r.keys(), func(key int) { r.write(clients[key], key, value) })
	spawnEach(&actors, r.listers, func(n int) { r.listInRounds(clients[n]) })
	spawnEach(&actors, r.leaseHolders, func(n int) { r.holdLease(clients[n], n+1) })
	spawnEach(&actors, r.shortWorkers, func(int) { r.callOnNewConnections() })
	spawn(&actors, func() { r.abandonLease(clients[r.clients], r.leaseHolders+1) })
	spawn(&actors, func() { r.probe(clients[r.clients]) })
	r.getLargeValues(&actors, clients)
	actors.Wait()
}

// write sends the puts of one key in order, so that the key's watchers know which put an event belongs to.
func (r *run) write(client client, key int, value []byte) {
	for put := key; put < r.puts; put += r.keys() {
		r.sleepUntil(spread(put, r.puts))
		r.putTimes[put].Store(int64(r.elapsed()))
		r.measure("put", func() error { return client.put(watchedKey(key), value) })
	}
}

func (r *run) readEvents(watcher int, next func() (int, error)) {
	isSlow := watcher < r.slowReaders
	for put := watcher % r.keys(); next != nil && put < r.puts; {
		if isSlow && r.elapsed()+slowReadInterval < loadDuration {
			time.Sleep(slowReadInterval)
		}
		events, err := next()
		if err != nil {
			r.fail("event", err)
			return
		}
		if events > 0 && !isSlow {
			r.waited("event", r.elapsed()-time.Duration(r.putTimes[put].Load()))
		}
		put += events * r.keys()
	}
}

func (r *run) listInRounds(client client) {
	for round := 0; round < r.listRounds; round++ {
		r.sleepUntil(spread(round, r.listRounds) + time.Second)
		r.measure("list", func() error {
			keys, err := client.list("listed")
			if err == nil && keys != r.listKeys {
				return fmt.Errorf("got %d of %d keys", keys, r.listKeys)
			}
			return err
		})
	}
}

// holdLease renews three times per TTL, as etcd's client does.
func (r *run) holdLease(client client, id int) {
	const interval = renewedTTL / 3
	due := interval * time.Duration(id) / time.Duration(r.leaseHolders)
	r.sleepUntil(due)
	isHeld := r.measure("grant", func() error { return client.grant(id, renewedTTL) })
	for due += interval; isHeld && due < loadDuration; due += interval {
		r.sleepUntil(due)
		isHeld = r.measure("renewal", func() error { return client.renew(id, renewedTTL) })
	}
}

// abandonLease is a client that dies with a lock. The wait is the time for which its key is still seen after the TTL.
func (r *run) abandonLease(client client, id int) {
	r.sleepUntil(time.Second / 2)
	earliestEnd := r.elapsed() + abandonedTTL
	if !r.measure("grant", func() error { return client.grant(id, abandonedTTL) }) {
		return
	}
	for latestEnd := r.elapsed() + abandonedTTL; ; time.Sleep(probeInterval) {
		asked, exists := r.elapsed(), false
		if !r.measure("get", func() (err error) { exists, err = client.exists(leaseKey(id)); return err }) {
			return
		}
		if !exists {
			break
		}
		r.waited("expiry", asked-latestEnd)
	}
	if early := earliestEnd - r.elapsed(); early > 0 {
		r.fail("expiry", fmt.Errorf("a lease ended %v early", early))
	}
}

func (r *run) callOnNewConnections() {
	requests := shortRequestsMax / r.shortWorkers
	for request := 0; request < requests && r.elapsed() < loadDuration; request++ {
		r.sleepUntil(loadDuration * time.Duration(request) / time.Duration(requests))
		r.measure("new connection", func() error {
			client := dial(r.api, r.member)
			defer client.close()
			_, err := client.exists("ready")
			return err
		})
	}
}

// probe is a bystander that asks for little.
func (r *run) probe(client client) {
	for ; r.elapsed() < loadDuration; time.Sleep(probeInterval) {
		r.measure("bystander", func() error { return client.put("bystander", valueOf(10)) })
	}
}

func (r *run) elapsed() time.Duration { return time.Since(r.began) }

func (r *run) sleepUntil(elapsed time.Duration) { time.Sleep(elapsed - r.elapsed()) }

// spread returns the time of one of count evenly spaced operations. The first second is for granting leases.
func spread(index, count int) time.Duration {
	return time.Second + (loadDuration-time.Second)*time.Duration(index)/time.Duration(count)
}

func watchedKey(key int) string { return fmt.Sprint("watched/", key) }

func valueOf(length int) []byte { return bytes.Repeat([]byte("x"), length) }
