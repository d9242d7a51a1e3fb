// A pion peer that echoes both channels. Signals are lines of JSON on stdin and stdout. Argument: "offer" or "answer".
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync"

	"github.com/pion/webrtc/v3"
)

type line struct {
	Type      string `json:"type,omitempty"`
	Sdp       string `json:"sdp,omitempty"`
	Candidate string `json:"candidate,omitempty"`
	Event     string `json:"event,omitempty"`
}

var lock sync.Mutex

func write(message line) {
	lock.Lock()
	defer lock.Unlock()
	text, _ := json.Marshal(message)
	fmt.Println(string(text))
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func echo(connection *webrtc.PeerConnection, id uint16, maxRetransmits *uint16) {
	negotiated, ordered := true, maxRetransmits == nil
	channel, err := connection.CreateDataChannel("echo", &webrtc.DataChannelInit{
		Negotiated: &negotiated, ID: &id, Ordered: &ordered, MaxRetransmits: maxRetransmits,
	})
	check(err)
	channel.OnOpen(func() { write(line{Event: "open"}) })
	channel.OnMessage(func(message webrtc.DataChannelMessage) { check(channel.Send(message.Data)) })
}

func main() {
	settings := webrtc.SettingEngine{}
	settings.SetIncludeLoopbackCandidate(true)
	connection, err := webrtc.NewAPI(webrtc.WithSettingEngine(settings)).NewPeerConnection(webrtc.Configuration{})
	check(err)
	echo(connection, 0, nil)
	echo(connection, 1, new(uint16))
	connection.OnICECandidate(func(candidate *webrtc.ICECandidate) {
		if candidate != nil {
			write(line{Candidate: candidate.ToJSON().Candidate})
		}
	})
	if os.Args[1] == "offer" {
		offer, err := connection.CreateOffer(nil)
		check(err)
		check(connection.SetLocalDescription(offer))
		write(line{Type: "offer", Sdp: offer.SDP})
	}
	scanner := bufio.NewScanner(os.Stdin)
	scanner.Buffer(make([]byte, 1<<20), 1<<20)
	for scanner.Scan() {
		var message line
		check(json.Unmarshal(scanner.Bytes(), &message))
		if message.Type == "offer" {
			check(connection.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeOffer, SDP: message.Sdp}))
			answer, err := connection.CreateAnswer(nil)
			check(err)
			check(connection.SetLocalDescription(answer))
			write(line{Type: "answer", Sdp: answer.SDP})
		} else if message.Type == "answer" {
			check(connection.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeAnswer, SDP: message.Sdp}))
		}
	}
	connection.Close()
}
