// A node-datachannel (libdatachannel) peer that echoes both channels. Signals are lines of JSON on stdin and stdout.
// Argument: "offer" or "answer".
import { createInterface } from 'node:readline';
import nodeDataChannel from 'node-datachannel';

const write = (message) => process.stdout.write(JSON.stringify(message) + '\n');
const connection = new nodeDataChannel.PeerConnection('peer', {
  iceServers: [],
  maxMessageSize: 262144,
  disableAutoNegotiation: true,
});
connection.onLocalDescription((sdp, type) => write({ type, sdp }));
connection.onLocalCandidate((candidate) => write({ candidate }));

// The garbage collector would close a channel that nothing refers to.
globalThis.channels = [{ id: 0 }, { id: 1, unordered: true, maxRetransmits: 0 }].map((init) => {
  const channel = connection.createDataChannel('echo', { negotiated: true, ...init });
  channel.onOpen(() => write({ event: 'open' }));
  channel.onMessage((message) => channel.sendMessageBinary(Buffer.from(message)));
  return channel;
});

createInterface({ input: process.stdin }).on('line', (line) => {
  const { sdp, type } = JSON.parse(line);
  connection.setRemoteDescription(sdp, type);
  if (type === 'offer') connection.setLocalDescription('answer');
});
if (process.argv[2] === 'offer') connection.setLocalDescription('offer');
