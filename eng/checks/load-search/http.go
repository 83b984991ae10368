package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

var errNotFound = errors.New("404 Not Found")

var readers = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, 32<<10) }}

// An httpClient speaks HTTP/1.1. Instead of parsing JSON, it counts a marker that each key or event has once.
type httpClient struct {
	ctx       context.Context
	baseURL   string
	transport *http.Transport
}

func dialHTTP(member endpoint) httpClient {
	scheme := "http://"
	if member.tls != nil {
		scheme = "https://"
	}
	return httpClient{member.ctx, scheme + member.address, &http.Transport{
		DialContext:         func(ctx context.Context, _, _ string) (net.Conn, error) { return member.connect(ctx) },
		TLSClientConfig:     member.tls,
		MaxIdleConnsPerHost: 100, // So only the server ends a connection.
		DisableCompression:  true,
	}}
}

func (c httpClient) close() { c.transport.CloseIdleConnections() }

func (c httpClient) open(method, path string, body []byte) (*bufio.Reader, error) {
	request, err := http.NewRequestWithContext(c.ctx, method, c.baseURL+path, bytes.NewReader(body))
	must(err)
	if method == http.MethodPut {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		text, _ := io.ReadAll(response.Body)
		if response.StatusCode == http.StatusNotFound {
			return nil, fmt.Errorf("%w: %s", errNotFound, bytes.TrimSpace(text))
		}
		return nil, fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(text))
	}
	reader := readers.Get().(*bufio.Reader)
	reader.Reset(response.Body) // Its end, or that of the context, releases the connection.
	return reader, nil
}

func (c httpClient) call(method, path string, body []byte, marker string) (total int, err error) {
	reader, err := c.open(method, path, body)
	if err != nil {
		return 0, err
	}
	defer readers.Put(reader)
	for err == nil {
		var count int
		count, err = countInLine(reader, marker)
		total += count
	}
	if err == io.EOF {
		err = nil
	}
	return total, err
}

// countInLine reads one line of any length.
func countInLine(reader *bufio.Reader, marker string) (count int, err error) {
	var seam []byte // A marker may lie across two pieces.
	for overlap := len(marker) - 1; ; {
		piece, err := reader.ReadSlice('\n')
		seam = append(seam, piece[:least(overlap, len(piece))]...)
		count += bytes.Count(seam, []byte(marker)) + bytes.Count(piece, []byte(marker))
		if err != bufio.ErrBufferFull {
			return count, err
		}
		seam = append(seam[:0], piece[len(piece)-overlap:]...)
	}
}

// A jsonClient uses the v3 API through its JSON gateway.
type jsonClient struct{ httpClient }

type object map[string]any

func (o object) encode() []byte {
	text, err := json.Marshal(o)
	must(err)
	return text
}

func (c jsonClient) post(path string, request object) (keys int, err error) {
	return c.call(http.MethodPost, "/v3/"+path, request.encode(), `"key"`)
}

func (c jsonClient) put(key string, value []byte) error {
	_, err := c.post("kv/put", object{"key": []byte(key), "value": value})
	return err
}

func (c jsonClient) exists(key string) (bool, error) {
	keys, err := c.post("kv/range", object{"key": []byte(key)})
	return keys > 0, err
}

func (c jsonClient) list(folder string) (int, error) {
	return c.post("kv/range", object{"key": []byte(folder + "/"), "range_end": []byte(folder + "0")})
}

func (c jsonClient) watch(key string, previousValues bool) (func() (int, error), error) {
	request := object{"create_request": object{"key": []byte(key), "prev_kv": previousValues}}
	reader, err := c.open(http.MethodPost, "/v3/watch", request.encode())
	if err == nil {
		_, err = countInLine(reader, `"created"`)
	}
	return func() (int, error) { return countInLine(reader, `"kv"`) }, err
}

func (c jsonClient) grant(id int, ttl time.Duration) error {
	_, err := c.post("lease/grant", object{"ID": id, "TTL": ttl.Seconds()})
	if err == nil {
		_, err = c.post("kv/put", object{"key": []byte(leaseKey(id)), "lease": id})
	}
	return err
}

func (c jsonClient) renew(id int, _ time.Duration) error {
	renewed, err := c.call(http.MethodPost, "/v3/lease/keepalive", object{"ID": id}.encode(), `"TTL"`)
	if err == nil && renewed == 0 {
		return errLeaseEnded
	}
	return err
}

type v2Client struct{ httpClient }

func (c v2Client) send(method, key string, form []byte) (values int, err error) {
	return c.call(method, "/v2/keys/"+key, form, `"value"`)
}

func (c v2Client) put(key string, value []byte) error {
	_, err := c.send(http.MethodPut, key, append([]byte("value="), value...))
	return err
}

func (c v2Client) exists(key string) (bool, error) {
	_, err := c.send(http.MethodGet, key, nil)
	if errors.Is(err, errNotFound) {
		return false, nil
	}
	return err == nil, err
}

func (c v2Client) list(folder string) (int, error) { return c.send(http.MethodGet, folder, nil) }

func (c v2Client) watch(key string, _ bool) (func() (int, error), error) {
	reader, err := c.open(http.MethodGet, "/v2/keys/"+key+"?wait=true&stream=true", nil)
	return func() (int, error) { return countInLine(reader, `"action"`) }, err
}

func (c v2Client) grant(id int, ttl time.Duration) error {
	_, err := c.send(http.MethodPut, leaseKey(id), fmt.Append(nil, "value=held&ttl=", ttl.Seconds()))
	return err
}

func (c v2Client) renew(id int, ttl time.Duration) error {
	_, err := c.send(http.MethodPut, leaseKey(id), fmt.Append(nil, "refresh=true&prevExist=true&ttl=", ttl.Seconds()))
	if errors.Is(err, errNotFound) {
		return errLeaseEnded
	}
	return err
}
