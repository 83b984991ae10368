package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const clientPort, peerPort, metricsPort = 19500, 19510, 19520

// A cluster has members with mutual TLS unless it is plain, and otherwise default flags.
type cluster struct {
	command []string
	folder  string
	isPlain bool
	ca      *authority
	members []*exec.Cmd
}

func newCluster(command []string, folder, keyType string, isPlain bool) *cluster {
	ca := newAuthority(keyType)
	ca.writeMemberFiles(folder)
	return &cluster{command: command, folder: folder, isPlain: isPlain, ca: ca}
}

// start returns when each member serves a linearizable read.
func (c *cluster) start(memberCount int) {
	var peers []string
	for i := 0; i < memberCount; i++ {
		peers = append(peers, fmt.Sprintf("m%d=%s", i, c.url(peerPort+i)))
	}
	for i := range peers {
		clientURL, peerURL := c.url(clientPort+i), c.url(peerPort+i)
		member := exec.Command(c.command[0], c.command[1:]...)
		member.Args = append(member.Args, fmt.Sprint("--name=m", i), "--initial-cluster="+strings.Join(peers, ","),
			"--listen-client-urls="+clientURL, "--advertise-client-urls="+clientURL,
			"--listen-peer-urls="+peerURL, "--initial-advertise-peer-urls="+peerURL, "--listen-metrics-urls=http://"+address(metricsPort+i))
		if !c.isPlain {
			for _, flag := range []string{"cert-file=member.crt", "key-file=member.key", "trusted-ca-file=ca.crt", "client-cert-auth"} {
				member.Args = append(member.Args, "--"+flag, "--peer-"+flag)
			}
		}
		member.Dir, member.Stderr = c.folder, must(os.Create(fmt.Sprintf("%s/m%d.log", c.folder, i)))
		member.Env = append(os.Environ(), "OPENSSL_CONF=/dev/null") // A host's policy can change what a handshake costs.
		member.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		check(member.Start())
		c.members = append(c.members, member)
	}
	for i := range c.members {
		c.getOnce(i, c.ca.issue("probe"))
	}
}

func (c *cluster) stop() {
	for _, member := range c.members {
		check(member.Process.Kill())
		must(member.Process.Wait())
	}
}

// connect returns a client of one member. It does not verify the member, which leaves more of the shared CPUs to the servers.
func (c *cluster) connect(member int, certificate tls.Certificate, options ...grpc.DialOption) *clientv3.Client {
	config := clientv3.Config{
		Endpoints:   []string{c.url(clientPort + member)},
		LogConfig:   &zap.Config{Level: zap.NewAtomicLevelAt(zap.FatalLevel), Encoding: "json"},
		DialOptions: options,
	}
	if !c.isPlain {
		config.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}, InsecureSkipVerify: true}
	}
	return must(clientv3.New(config))
}

// getOnce reads a key over a connection of its own.
func (c *cluster) getOnce(member int, certificate tls.Certificate, options ...clientv3.OpOption) {
	client := c.connect(member, certificate)
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := client.Get(ctx, "key", options...); err != nil {
		panic(fmt.Errorf("m%d serves no read; its log is in %s: %w", member, c.folder, err))
	}
}

func (c *cluster) cpuSeconds() (seconds float64) {
	for _, member := range c.members {
		seconds += cpuSecondsOf(member.Process.Pid)
	}
	return seconds
}

// leaderChanges returns the most that any member has seen.
func (c *cluster) leaderChanges() (most float64) {
	for i := range c.members {
		most = math.Max(most, readMetric(i, "etcd_server_leader_changes_seen_total"))
	}
	return most
}

func (c *cluster) findLeader() int {
	for i := range c.members {
		if readMetric(i, "etcd_server_is_leader") == 1 {
			return i
		}
	}
	panic("the cluster has no leader; the logs are in " + c.folder)
}

func (c *cluster) url(port int) string {
	if c.isPlain {
		return "http://" + address(port)
	}
	return "https://" + address(port)
}

func readMetric(member int, name string) float64 {
	response := must((&http.Client{Timeout: time.Minute}).Get("http://" + address(metricsPort+member) + "/metrics"))
	_, rest, _ := strings.Cut(string(must(io.ReadAll(response.Body))), "\n"+name+" ")
	check(response.Body.Close())
	value, _, _ := strings.Cut(rest, "\n")
	return must(strconv.ParseFloat(value, 64))
}

func cpuSecondsOf(pid int) float64 {
	const ticksPerSecond, userField, systemField = 100, 11, 12 // The fields count from behind the program's name.
	_, rest, _ := strings.Cut(string(must(os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)))), ") ")
	fields := strings.Fields(rest)
	return float64(must(strconv.Atoi(fields[userField]))+must(strconv.Atoi(fields[systemField]))) / ticksPerSecond
}

func address(port int) string { return fmt.Sprint("127.0.0.1:", port) }
