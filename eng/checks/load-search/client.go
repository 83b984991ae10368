package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

var errLeaseEnded = errors.New("the lease has ended although it was renewed")

// A client does the same operations in each API. It never retries. In v2, a lease is a key with a TTL.
type client interface {
	put(key string, value []byte) error
	exists(key string) (bool, error)
	list(folder string) (keys int, err error)
	// watch returns once the watch is created. Each call of next waits for one response.
	watch(key string, previousValues bool) (next func() (events int, err error), err error)
	// grant creates a lease, and leaseKey(id) with it.
	grant(id int, ttl time.Duration) error
	renew(id int, ttl time.Duration) error
	close()
}

func leaseKey(id int) string { return fmt.Sprint("leases/", id) }

type endpoint struct {
	ctx          context.Context // It ends all operations.
	address      string
	tls          *tls.Config
	smallWindows bool
	onClose      func() // If set, it is called for each connection that ends.
}

func dial(api string, member endpoint) client {
	switch api {
	case "gRPC":
		return dialGrpc(member)
	case "JSON":
		return jsonClient{dialHTTP(member)}
	default:
		return v2Client{dialHTTP(member)}
	}
}

func (e endpoint) connect(ctx context.Context) (net.Conn, error) {
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", e.address)
	if err != nil || e.onClose == nil {
		return connection, err
	}
	return &observedConnection{Conn: connection, onClose: e.onClose}, nil
}

// An observedConnection reports its end, which the libraries would hide by reconnecting.
type observedConnection struct {
	net.Conn
	once    sync.Once
	onClose func()
}

func (c *observedConnection) Close() error {
	c.once.Do(c.onClose)
	return c.Conn.Close()
}
