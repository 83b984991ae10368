package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

const (
	startTimeout = 30 * time.Second
	memberKind   = "member" // The failures of a process, as opposed to those of a client's operation.
)

type server struct {
	name        string
	program     string
	memoryBytes int // Zero is no limit.
}

// A cluster is the member processes of one run.
type cluster struct {
	folder    string
	tls       *tls.Config // The clients' settings, or nil.
	processes []*os.Process
	used      int // The member that the clients use.
	exits     sync.WaitGroup
}

func clientAddress(member int) string { return fmt.Sprint("127.0.0.1:", 20010+10*member) }

func peerURL(member int) string { return fmt.Sprint("http://127.0.0.1:", 20011+10*member) }

func startCluster(load load, server server, result *result) *cluster {
	c := &cluster{folder: filepath.Join(workFolder(), server.name)}
	must(os.MkdirAll(c.folder, 0o700))
	must(os.MkdirAll(logFolder(load), 0o755))

	var peers []string
	for member := 0; member < load.members; member++ {
		peers = append(peers, fmt.Sprintf("m%d=%s", member, peerURL(member)))
	}
	scheme, flags := "http://", []string{"--enable-v2", "--initial-cluster", strings.Join(peers, ",")}
	if load.tlsKey != "" {
		scheme, c.tls = "https://", writeCertificates(c.folder, load.tlsKey)
		flags = append(flags, "--client-cert-auth", "--trusted-ca-file", c.folder+"/ca.crt",
			"--cert-file", c.folder+"/member.crt", "--key-file", c.folder+"/member.key")
	}

	// The clients come first. Otherwise the faster server floods their one process, and gets the blame for the waits in there.
	arguments := append([]string{"-n", "10", server.program}, flags...)
	for member := 0; member < load.members; member++ {
		name, url := fmt.Sprint("m", member), scheme+clientAddress(member)
		command := exec.Command("nice", append(arguments, "--name", name, "--data-dir", filepath.Join(c.folder, name),
			"--listen-client-urls", url, "--advertise-client-urls", url,
			"--listen-peer-urls", peerURL(member), "--initial-advertise-peer-urls", peerURL(member))...)
		if server.memoryBytes > 0 { // The runtime takes it for a container's limit.
			command.Env = append(os.Environ(), fmt.Sprintf("DOTNET_GCTotalPhysicalMemory=%x", server.memoryBytes))
		}
		log, err := os.Create(filepath.Join(logFolder(load), server.name+"-"+name+".log"))
		must(err)
		command.Stdout, command.Stderr = log, log
		must(command.Start())
		must(log.Close())
		c.processes = append(c.processes, command.Process)
		spawn(&c.exits, func() { result.fail(memberKind, fmt.Errorf("%s exited: %v", name, command.Wait())) })
		spawn(&c.exits, func() { watchMemory(command.Process.Pid, server.memoryBytes, result) })
	}
	return c
}

// awaitMember returns a member that serves writes. It is a follower if there is one, so that both servers are used in the same role.
func (c *cluster) awaitMember() (endpoint, error) {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	for attempt := 0; ctx.Err() == nil; attempt++ {
		c.used = attempt % len(c.processes)
		member := endpoint{ctx: ctx, address: clientAddress(c.used), tls: c.tls}
		client := dialGrpc(member)
		hasLeader, isLeader := client.role()
		isReady := hasLeader && (!isLeader || len(c.processes) == 1) && client.put("ready", nil) == nil
		client.close()
		if isReady {
			return member, nil
		}
		time.Sleep(50 * time.Millisecond)
	}
	return endpoint{}, fmt.Errorf("no write was served within %v of the start", startTimeout)
}

// usage returns the CPU time of all members so far, and what they have read from files. For etcd, that includes its sockets.
func (c *cluster) usage() (cpuSeconds, readMB float64) {
	const userTicksField, systemTicksField, ticksPerSecond, readBytesField = 13, 14, 100, 1
	for _, process := range c.processes {
		cpuSeconds += (readProc(process, "stat", userTicksField) + readProc(process, "stat", systemTicksField)) / ticksPerSecond
		readMB += readProc(process, "io", readBytesField) / 1e6
	}
	return cpuSeconds, readMB
}

// readProc returns zero for a member that has exited, which is reported as such.
func readProc(process *os.Process, file string, field int) (number float64) {
	if text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", process.Pid, file)); err == nil {
		_, err = fmt.Sscan(strings.Fields(string(text))[field], &number)
		must(err)
	}
	return number
}

func (c *cluster) dbMB() float64 {
	file, err := os.Stat(filepath.Join(c.folder, fmt.Sprint("m", c.used), "member/snap/db"))
	must(err)
	return float64(file.Size()) / 1e6
}

func (c *cluster) stop() {
	for _, process := range c.processes {
		_ = process.Kill() // It may have exited.
	}
	c.exits.Wait()
	must(os.RemoveAll(c.folder))
}

// watchMemory samples the memory that the kernel cannot reclaim, until the process is gone or a container would have killed it.
func watchMemory(pid, limitBytes int, result *result) {
	for ; ; time.Sleep(50 * time.Millisecond) {
		var size, resident, shared int
		pages, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
		if _, err := fmt.Sscan(string(pages), &size, &resident, &shared); err != nil {
			return
		}
		bytes := (resident - shared) * os.Getpagesize()
		result.update(func() {
			if bytes > result.peakBytes {
				result.peakBytes = bytes
			}
		})
		if limitBytes > 0 && bytes > limitBytes {
			result.fail(memberKind, fmt.Errorf("it uses %d MiB in a container of %d MiB", bytes>>20, limitBytes>>20))
			return
		}
	}
}
