package main

import (
	"context"
	"fmt"
	"math"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

// A grpcClient uses the library of etcd's own client, so it has the same windows and pings. It decodes no value.
type grpcClient struct {
	ctx        context.Context
	connection *grpc.ClientConn
	keepAlive  grpc.ClientStream
}

func dialGrpc(member endpoint) *grpcClient {
	security := grpc.WithInsecure()
	if member.tls != nil {
		security = grpc.WithTransportCredentials(credentials.NewTLS(member.tls))
	}
	windowBytes := int32(0) // The library grows its windows unless it is given a size.
	if member.smallWindows {
		windowBytes = math.MaxUint16
	}
	connection, err := grpc.Dial(member.address, security,
		grpc.WithInitialWindowSize(windowBytes), grpc.WithInitialConnWindowSize(windowBytes),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return member.connect(ctx) }),
		grpc.WithWriteBufferSize(4096),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(messageCodec{}), grpc.MaxCallRecvMsgSize(math.MaxInt32)))
	must(err)
	return &grpcClient{ctx: member.ctx, connection: connection}
}

// Field numbers of etcd's API.
const (
	keyField, valueField, putLeaseField           = 1, 2, 3
	rangeEndField, rangeKeysField                 = 2, 2
	watchCreateField, watchPreviousField          = 1, 6
	watchCanceledField, watchReasonField          = 4, 6
	watchStartField, watchEventsField             = 3, 11
	headerRevisionField, compactRevisionField     = 3, 1
	grantTTLField, grantIDField                   = 1, 2
	renewIDField, renewedTTLField                 = 1, 3
	headerField, memberIDField, statusLeaderField = 1, 2, 4
)

func withKey(key string) message { return message{}.withBytes(keyField, []byte(key)) }

func (c *grpcClient) put(key string, value []byte) error {
	_, err := c.call("KV/Put", withKey(key).withBytes(valueField, value))
	return err
}

func (c *grpcClient) exists(key string) (bool, error) {
	response, err := c.call("KV/Range", withKey(key))
	return response.find(rangeKeysField).count > 0, err
}

func (c *grpcClient) list(folder string) (int, error) {
	response, err := c.call("KV/Range", withKey(folder+"/").withBytes(rangeEndField, []byte(folder+"0")))
	return response.find(rangeKeysField).count, err
}

func (c *grpcClient) watch(key string, previousValues bool) (func() (int, error), error) {
	create := withKey(key)
	if previousValues {
		create = create.withNumber(watchPreviousField, 1)
	}
	return c.createWatch(create)
}

func (c *grpcClient) createWatch(create message) (func() (int, error), error) {
	stream, err := c.open("Watch/Watch")
	if err != nil {
		return nil, err
	}
	next := func() (int, error) {
		var response message
		err := stream.RecvMsg(&response)
		if response.find(watchCanceledField).number != 0 {
			err = fmt.Errorf("the watch was canceled: %s", response.find(watchReasonField).bytes)
		}
		return response.find(watchEventsField).count, err
	}
	_ = stream.SendMsg(message{}.withBytes(watchCreateField, create)) // RecvMsg has the cause of a failure.
	_, err = next()
	return next, err
}

func (c *grpcClient) grant(id int, ttl time.Duration) error {
	_, err := c.call("Lease/LeaseGrant", message{}.withNumber(grantTTLField, int(ttl.Seconds())).withNumber(grantIDField, id))
	if err == nil {
		_, err = c.call("KV/Put", withKey(leaseKey(id)).withNumber(putLeaseField, id))
	}
	return err
}

func (c *grpcClient) renew(id int, _ time.Duration) (err error) {
	if c.keepAlive == nil {
		if c.keepAlive, err = c.open("Lease/LeaseKeepAlive"); err != nil {
			return err
		}
	}
	_ = c.keepAlive.SendMsg(message{}.withNumber(renewIDField, id)) // RecvMsg has the cause of a failure.
	var response message
	if err = c.keepAlive.RecvMsg(&response); err == nil && int64(response.find(renewedTTLField).number) <= 0 {
		return errLeaseEnded
	}
	return err
}

func (c *grpcClient) role() (hasLeader, isLeader bool) {
	status, _ := c.call("Maintenance/Status", message{})
	leader := status.find(statusLeaderField).number
	return leader != 0, leader == status.find(headerField).bytes.find(memberIDField).number
}

func (c *grpcClient) revision() int {
	status, _ := c.call("Maintenance/Status", message{})
	return int(status.find(headerField).bytes.find(headerRevisionField).number)
}

// defragment compacts first. It asks twice, since netcd responds after 3 s even if a busy machine needs longer.
func (c *grpcClient) defragment() error {
	_, err := c.call("KV/Compact", message{}.withNumber(compactRevisionField, c.revision()))
	for calls := 0; err == nil && calls < 2; calls++ {
		_, err = c.call("Maintenance/Defragment", message{})
	}
	return err
}

func (c *grpcClient) close() { _ = c.connection.Close() }

func (c *grpcClient) call(method string, request message) (response message, err error) {
	err = c.connection.Invoke(c.ctx, "/etcdserverpb."+method, request, &response)
	return response, err
}

func (c *grpcClient) open(method string) (grpc.ClientStream, error) {
	return c.connection.NewStream(c.ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/etcdserverpb."+method)
}
