package controlplane

import (
	"bytes"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Proxy forwards TCP connections. It can delay, hold or close them.
type Proxy struct {
	target   string
	listener net.Listener
	delay    atomic.Int64
	gate     sync.RWMutex // locked while the proxy holds data
	clients  sync.Map     // its keys are the open connections of clients
	wg       sync.WaitGroup
}

// newProxy listens on a free port of 127.0.0.1. The target can start to listen later.
func newProxy(target string) (*Proxy, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &Proxy{target: target, listener: listener}
	p.wg.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			p.wg.Go(func() { p.serve(client) })
		}
	})
	return p, nil
}

// Address returns the host and port of the proxy.
func (p *Proxy) Address() string { return p.listener.Addr().String() }

// SetDelay delays the data that the proxy reads from the target from now on.
func (p *Proxy) SetDelay(d time.Duration) { p.delay.Store(int64(d)) }

// Hold holds the data from the target until the caller calls Release.
func (p *Proxy) Hold() { p.gate.Lock() }

// Release ends Hold.
func (p *Proxy) Release() { p.gate.Unlock() }

// Cut closes all connections and returns their number. The proxy still accepts new connections.
func (p *Proxy) Cut() int {
	count := 0
	for client := range p.clients.Range {
		_ = client.(net.Conn).Close() // serve then closes the connection to the target
		count++
	}
	return count
}

func (p *Proxy) close() {
	_ = p.listener.Close()
	p.Cut()
	p.wg.Wait()
}

func (p *Proxy) serve(client net.Conn) {
	defer func() { _ = client.Close() }()
	server, err := net.Dial("tcp", p.target)
	if err != nil {
		return
	}
	defer func() { _ = server.Close() }()
	p.clients.Store(client, nil)
	defer p.clients.Delete(client)
	p.wg.Go(func() {
		_, _ = io.Copy(server, client)
		_ = server.Close() // ends the other direction
	})
	p.copyWithDelay(client, server)
}

// copyWithDelay delays each piece of data separately, so that the delay does not limit the throughput.
func (p *Proxy) copyWithDelay(to io.Writer, from io.Reader) {
	type piece struct {
		data []byte
		due  time.Time
	}
	pieces := make(chan piece, 1024)
	var writer sync.WaitGroup
	writer.Go(func() {
		var err error
		for next := range pieces { // also after an error, so that the reader does not block
			time.Sleep(time.Until(next.due))
			p.gate.RLock()
			if err == nil {
				_, err = to.Write(next.data)
			}
			p.gate.RUnlock()
		}
	})
	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		if n > 0 {
			pieces <- piece{data: bytes.Clone(buffer[:n]), due: time.Now().Add(time.Duration(p.delay.Load()))}
		}
		if err != nil {
			close(pieces)
			writer.Wait()
			return
		}
	}
}
