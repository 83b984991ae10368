// Does one kind of work with etcd's client and its default settings, as Clients/Job.cs does with the .NET libraries.
// It prints what it sees, with the time in Unix milliseconds, until it is killed.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	"go.etcd.io/etcd/pkg/transport"
)

var (
	endpoints = flag.String("endpoints", "", "client URLs, separated by commas")
	caFile    = flag.String("ca", "", "the CA of the members")
	certFile  = flag.String("cert", "", "the client's certificate")
	keyFile   = flag.String("key", "", "its key")
	user      = flag.String("user", "", "the user, and its password")
	interval  = flag.Duration("interval", 0, "between the starts of two calls")
	timeout   = flag.Duration("timeout", 0, "of one call")
	ttl       = flag.Int64("ttl", 0, "of a lock, in seconds")
	revision  = flag.Int64("revision", 0, "the first revision of a watch")
)

func main() {
	flag.Parse()
	work, key := flag.Arg(0), flag.Arg(1)
	client := connect()
	switch work {
	case "Read":
		repeat(func(ctx context.Context) error { _, err := client.Get(ctx, key); return err })
	case "Write":
		repeat(func(ctx context.Context) error { _, err := client.Put(ctx, key, "x"); return err })
	case "Watch":
		for response := range client.Watch(context.Background(), key, clientv3.WithRev(*revision)) {
			for _, event := range response.Events {
				fmt.Println("value", string(event.Kv.Value), time.Now().UnixMilli())
			}
		}
	case "Lock":
		holdLock(client, key)
	default:
		log.Fatalf("%q is no kind of work", work)
	}
}

// The client logs in at once, within the timeout.
func connect() (client *clientv3.Client) {
	tls, err := transport.TLSInfo{TrustedCAFile: *caFile, CertFile: *certFile, KeyFile: *keyFile}.ClientConfig()
	if err != nil {
		log.Fatal(err)
	}
	config := clientv3.Config{Endpoints: strings.Split(*endpoints, ","), TLS: tls, Username: *user, Password: *user, DialTimeout: *timeout}
	for {
		if client, err = clientv3.New(config); err == nil {
			return client
		}
		log.Print(err)
		time.Sleep(*interval)
	}
}

func holdLock(client *clientv3.Client, name string) {
	var session *concurrency.Session
	lock := func(ctx context.Context) error {
		lease, err := client.Grant(ctx, *ttl)
		if err != nil {
			return err
		}
		if session, err = concurrency.NewSession(client, concurrency.WithLease(lease.ID)); err != nil {
			return err
		}
		if err = concurrency.NewMutex(session, name).Lock(ctx); err != nil {
			session.Orphan()
		}
		return err
	}
	for !call(lock) {
		time.Sleep(*interval)
	}
	<-session.Done()
	fmt.Println("lost")
}

func repeat(work func(context.Context) error) {
	for ticks := time.Tick(*interval); ; <-ticks {
		go call(work)
	}
}

func call(work func(context.Context) error) bool {
	started := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), *timeout)
	defer cancel()
	err := work(ctx)
	if err == nil {
		fmt.Println("succeeded", started.UnixMilli(), time.Now().UnixMilli())
	} else {
		fmt.Println("failed", started.UnixMilli())
	}
	return err == nil
}
