package main

import (
	"context"
	"fmt"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// A load is a number of clients that each send a call after the last response. They share the connections.
type load struct {
	name                         string
	connectionCount, clientCount int
	isForLeader                  bool
	call                         func(kv clientv3.KV) error
}

// All but the last are the loads of the tables on etcd's own performance page.
var loads = []load{
	{"put1", 1, 1, true, put},
	{"put-leader", 100, 1000, true, put},
	{"put", 100, 1000, false, put},
	{"get1", 1, 1, false, get},
	{"sget1", 1, 1, false, getSerializable},
	{"get", 100, 1000, false, get},
	{"sget", 100, 1000, false, getSerializable},
	{"update", 3, 1000, false, update},
}

const podCount = 10000

var (
	smallValue, podValue = strings.Repeat("v", 256), strings.Repeat("v", 2048)
	writeCount           atomic.Int64
)

func put(kv clientv3.KV) error {
	_, err := kv.Put(context.Background(), fmt.Sprintf("%08x", writeCount.Add(1)), smallValue)
	return err
}

func get(kv clientv3.KV) error {
	_, err := kv.Get(context.Background(), "key")
	return err
}

func getSerializable(kv clientv3.KV) error {
	_, err := kv.Get(context.Background(), "key", clientv3.WithSerializable())
	return err
}

// update is the transaction of Kubernetes' API server, with a comparison that always holds.
func update(kv clientv3.KV) error {
	key := podKey(writeCount.Add(1) % podCount)
	_, err := kv.Txn(context.Background()).
		If(clientv3.Compare(clientv3.ModRevision(key), ">", -1)).Then(clientv3.OpPut(key, podValue)).Else(clientv3.OpGet(key)).Commit()
	return err
}

func podKey(number int64) string { return fmt.Sprint("/registry/pods/", number) }

// createPods makes sure that each update finds its key, however few calls a server serves.
func createPods(kv clientv3.KV) {
	const batchSize = 100
	for first := int64(0); first < podCount; first += batchSize {
		var puts []clientv3.Op
		for number := first; number < first+batchSize; number++ {
			puts = append(puts, clientv3.OpPut(podKey(number), podValue))
		}
		must(kv.Txn(context.Background()).Then(puts...).Commit())
	}
}

// findLoads returns the loads of a list of names, or all loads for an empty list.
func findLoads(list string) (found []load, isKnown bool) {
	if list == "" {
		return loads, true
	}
	names := strings.Split(list, ",")
	for _, name := range names {
		for _, each := range loads {
			if each.name == name {
				found = append(found, each)
			}
		}
	}
	return found, len(found) == len(names)
}

// measurePeak runs loads in turn on three members, as fast as they respond.
func measurePeak(servers *cluster, chosen []load, duration time.Duration) {
	servers.start(3)
	writer := servers.connect(0, servers.ca.issue("writer"))
	must(writer.Put(context.Background(), "key", smallValue))
	check(writer.Close())
	for _, each := range chosen {
		measureLoad(servers, each, duration)
	}
}

func measureLoad(servers *cluster, each load, duration time.Duration) {
	leader, certificate := servers.findLeader(), servers.ca.issue("client")
	var connections []*clientv3.Client
	for i := 0; i < each.connectionCount; i++ {
		member := (leader + 1 + i) % len(servers.members) // A single connection goes to a follower, so that all rounds are alike.
		if each.isForLeader {
			member = leader
		}
		connection := servers.connect(member, certificate)
		defer connection.Close()
		check(getSerializable(connection))
		connections = append(connections, connection)
	}
	if each.name == "update" {
		createPods(connections[0])
	}
	time.Sleep(2 * time.Second) // The commits and collections of the load before this one end.

	cpuBefore, began := servers.cpuSeconds(), time.Now()
	latencies := runClients(each, connections, began.Add(duration))
	calls := float64(len(latencies))
	report(each.name+": calls/s", calls/time.Since(began).Seconds())
	report(each.name+": CPU us/call", 1e6*(servers.cpuSeconds()-cpuBefore)/calls)
	sort.Float64s(latencies)
	report(each.name+": p99 ms", latencies[len(latencies)*99/100])
}

// runClients returns the latency of each call in milliseconds. A failed call ends the program.
func runClients(each load, connections []*clientv3.Client, end time.Time) (latencies []float64) {
	var mutex sync.Mutex
	var clients sync.WaitGroup
	for i := 0; i < each.clientCount; i++ {
		clients.Add(1)
		go func(kv clientv3.KV) {
			defer clients.Done()
			var own []float64
			for sent := time.Now(); sent.Before(end); sent = time.Now() {
				check(each.call(kv))
				own = append(own, 1000*time.Since(sent).Seconds())
			}
			mutex.Lock()
			defer mutex.Unlock()
			latencies = append(latencies, own...)
		}(connections[i%len(connections)])
	}
	clients.Wait()
	return latencies
}
