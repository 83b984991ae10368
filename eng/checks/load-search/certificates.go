package main

import (
	"crypto/tls"
	"fmt"
	"os/exec"
	"strings"
)

// writeCertificates creates a CA and a member's certificate in the folder, and returns the settings of a client with a certificate.
// The client signs with ECDSA and does not verify the member, so that the cost of a handshake is mostly the server's.
func writeCertificates(folder, memberKey string) *tls.Config {
	keys := map[string]string{"RSA": "rsa:2048", "ECDSA": "ec -pkeyopt ec_paramgen_curve:P-256"}
	create := func(name, key, options string) {
		command := exec.Command("openssl", strings.Fields(fmt.Sprintf(
			"req -x509 -nodes -days 2 -subj /CN=%[1]s -keyout %[1]s.key -out %[1]s.crt -newkey %s %s", name, keys[key], options))...)
		command.Dir = folder
		if output, err := command.CombinedOutput(); err != nil {
			must(fmt.Errorf("openssl: %w: %s", err, output))
		}
	}
	const leaf = "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth " +
		"-addext subjectAltName=IP:127.0.0.1"
	create("ca", memberKey, "")
	create("member", memberKey, leaf)
	create("client", "ECDSA", leaf)

	certificate, err := tls.LoadX509KeyPair(folder+"/client.crt", folder+"/client.key")
	must(err)
	return &tls.Config{Certificates: []tls.Certificate{certificate}, InsecureSkipVerify: true}
}
