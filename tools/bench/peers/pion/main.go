// One side of `egregore bench webrtc` over pion. Commands come as JSON, a line each, and so do the answers;
// tools/bench/Egregore.Bench/WebRtc/RtcPeerProgram.cs speaks the same with our library.
//
// pion as its own throughput example has it: channels are detached, so that a read fills a buffer that is kept, and the
// sender waits for a low buffer. Its garbage collector runs four times less often than usual.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/datachannel"
	"github.com/pion/ice/v2"
	"github.com/pion/webrtc/v3"
)

// As in RtcTraffic.cs: filled up to a megabyte, and again from a quarter on; looked at after 16 KB.
const (
	bufferedHigh = 1 << 20
	bufferedLow  = 1 << 18
	bytesPerLook = 16384
	messageMax   = 1 << 18
)

type command struct {
	Command  string   `json:"command"`
	ID       int      `json:"id"`
	Channels []string `json:"channels"`
	Type     string   `json:"type"`
	Sdp      string   `json:"sdp"`
	Channel  string   `json:"channel"`
	Size     int      `json:"size"`
	Count    int      `json:"count"`
}

type answer struct {
	Event        string  `json:"event"`
	ID           int     `json:"id"`
	Type         string  `json:"type,omitempty"`
	Sdp          string  `json:"sdp,omitempty"`
	Microseconds float64 `json:"microseconds,omitempty"`
	Messages     int64   `json:"messages"`
	Bytes        int64   `json:"bytes"`
	Sent         int64   `json:"sent"`
	Seconds      float64 `json:"seconds"`
}

type channel struct {
	*webrtc.DataChannel
	raw datachannel.ReadWriteCloser
	low chan struct{}
}

var (
	api         *webrtc.API
	began       = time.Now()
	lock        sync.Mutex
	channels    = map[string]*channel{}
	connections = map[int]*webrtc.PeerConnection{}
	messages    int64
	bytes       int64
	sent        int64
	stopped     int32
	sender      sync.WaitGroup
	pongs       = make(chan struct{}, 1)
	pings       int32
)

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func write(message answer) {
	text, err := json.Marshal(message)
	check(err)
	lock.Lock()
	defer lock.Unlock()
	fmt.Println(string(text))
}

func adopt(made *webrtc.DataChannel, id int) {
	made.SetBufferedAmountLowThreshold(bufferedLow)
	made.OnOpen(func() {
		raw, err := made.Detach()
		check(err)
		c := &channel{made, raw, make(chan struct{}, 1)}
		made.OnBufferedAmountLow(func() {
			select {
			case c.low <- struct{}{}:
			default:
			}
		})
		lock.Lock()
		channels[made.Label()] = c
		lock.Unlock()
		go c.read()
		write(answer{Event: "open", ID: id})
	})
}

func (c *channel) read() {
	buffer := make([]byte, messageMax)
	isEcho := c.Label() == "echo"
	for {
		length, err := c.raw.Read(buffer)
		if err == io.EOF {
			return
		}
		check(err)
		if !isEcho {
			atomic.AddInt64(&messages, 1)
			atomic.AddInt64(&bytes, int64(length))
		} else if atomic.LoadInt32(&pings) != 0 {
			pongs <- struct{}{}
		} else {
			_, err = c.raw.Write(buffer[:length])
			check(err)
		}
	}
}

func find(label string) *channel {
	lock.Lock()
	defer lock.Unlock()
	return channels[label]
}

func (c *channel) send(size int) {
	defer sender.Done()
	message := make([]byte, size)
	perLook := bytesPerLook / size
	if perLook == 0 {
		perLook = 1
	}
	for atomic.LoadInt32(&stopped) == 0 {
		if c.BufferedAmount() >= bufferedHigh {
			<-c.low
			continue
		}
		for i := 0; i < perLook; i++ {
			_, err := c.raw.Write(message)
			check(err)
			atomic.AddInt64(&sent, 1)
		}
	}
}

func pingPong(count, size int) {
	c := find("echo")
	message := make([]byte, size)
	trips := make([]time.Duration, count)
	atomic.StoreInt32(&pings, 1)
	for i := range trips {
		leftAt := time.Now()
		_, err := c.raw.Write(message)
		check(err)
		<-pongs
		trips[i] = time.Since(leftAt)
	}
	atomic.StoreInt32(&pings, 0)
	sort.Slice(trips, func(a, b int) bool { return trips[a] < trips[b] })
	write(answer{Event: "rtt", Microseconds: float64(trips[count/2].Nanoseconds()) / 1e3})
}

func makeConnection(id int) *webrtc.PeerConnection {
	connection, err := api.NewPeerConnection(webrtc.Configuration{})
	check(err)
	connections[id] = connection
	connection.OnDataChannel(func(made *webrtc.DataChannel) { adopt(made, id) })
	connection.OnConnectionStateChange(func(state webrtc.PeerConnectionState) {
		if state == webrtc.PeerConnectionStateFailed {
			write(answer{Event: "failed", ID: id})
		}
	})
	return connection
}

// Tells the description when all candidates are in it.
func setLocal(connection *webrtc.PeerConnection, description webrtc.SessionDescription, id int) {
	gathered := webrtc.GatheringCompletePromise(connection)
	check(connection.SetLocalDescription(description))
	<-gathered
	local := connection.LocalDescription()
	write(answer{Event: "sdp", ID: id, Type: local.Type.String(), Sdp: local.SDP})
}

func run(c command) {
	switch c.Command {
	case "offer":
		connection := makeConnection(c.ID)
		for _, label := range c.Channels {
			var init *webrtc.DataChannelInit
			if label == "unreliable" {
				ordered, retransmits := false, uint16(0)
				init = &webrtc.DataChannelInit{Ordered: &ordered, MaxRetransmits: &retransmits}
			}
			made, err := connection.CreateDataChannel(label, init)
			check(err)
			adopt(made, c.ID)
		}
		offer, err := connection.CreateOffer(nil)
		check(err)
		setLocal(connection, offer, c.ID)
	case "sdp":
		if c.Type == "answer" {
			check(connections[c.ID].SetRemoteDescription(
				webrtc.SessionDescription{Type: webrtc.SDPTypeAnswer, SDP: c.Sdp}))
			return
		}
		connection := makeConnection(c.ID)
		check(connection.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeOffer, SDP: c.Sdp}))
		made, err := connection.CreateAnswer(nil)
		check(err)
		setLocal(connection, made, c.ID)
	case "rtt":
		go pingPong(c.Count, c.Size)
	case "send":
		atomic.StoreInt32(&stopped, 0)
		atomic.StoreInt64(&sent, 0)
		sender.Add(1)
		go find(c.Channel).send(c.Size)
	case "stop":
		atomic.StoreInt32(&stopped, 1)
		sender.Wait()
		write(answer{Event: "stopped", Sent: atomic.LoadInt64(&sent)})
	case "mark":
		write(answer{
			Event:    "mark",
			Messages: atomic.LoadInt64(&messages),
			Bytes:    atomic.LoadInt64(&bytes),
			Sent:     atomic.LoadInt64(&sent),
			Seconds:  time.Since(began).Seconds(),
		})
	}
}

func main() {
	debug.SetGCPercent(400)
	settings := webrtc.SettingEngine{}
	settings.DetachDataChannels()
	settings.SetIncludeLoopbackCandidate(true)
	settings.SetInterfaceFilter(func(name string) bool { return name == "lo" })
	settings.SetNetworkTypes([]webrtc.NetworkType{webrtc.NetworkTypeUDP4})
	settings.SetICEMulticastDNSMode(ice.MulticastDNSModeDisabled)
	settings.SetSCTPMaxReceiveBufferSize(8 << 20)
	api = webrtc.NewAPI(webrtc.WithSettingEngine(settings))
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(make([]byte, 1<<20), 1<<20)
	for input.Scan() {
		var c command
		check(json.Unmarshal(input.Bytes(), &c))
		run(c)
	}
}
