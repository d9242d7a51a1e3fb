// The floor of `egregore bench load`: the least that a server can do for a given traffic. Once in each tick, it reads
// and decrypts what has arrived, and encrypts and sends its own packets, with AES-128-GCM and a key for each client.
// Datagrams move in batches. It has no handshakes, no protocol and no game.
//
//   floor CLIENTS TICK_HZ SECONDS  DATAGRAMS BYTES RECORDS BYTES  DATAGRAMS BYTES RECORDS BYTES
//
// The first four rates and sizes are the server's, and the others the clients', for all clients and one second. The
// server runs on core 0, and a child process plays the clients on core 1. It prints the server's share of its core.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/evp.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

enum { BATCH = 64, NONCE = 8, TAG = 16, PACKET_MAX = 16 * 1024 + 32, CLIENT_HZ = 1000 };

typedef struct {
  int tcp, udp;
  struct sockaddr_in address;
  EVP_CIPHER_CTX *encrypt, *decrypt;
} Peer;

// The packets of one kind that one side sends, to each peer in turn.
typedef struct {
  long per_second, bytes, sent;
} Flow;

static Peer *peers;
static int peer_count;
static Peer *peer_at_port[65536];
static unsigned char packets[BATCH][PACKET_MAX], content[PACKET_MAX];
static uint64_t nonce[2];
static long received;

static int check(int result, const char *what) {
  if (result >= 0) return result;
  perror(what);
  exit(1);
}

static double seconds_of(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void sleep_until(double seconds) {
  struct timespec time = {(time_t)seconds, (long)((seconds - (time_t)seconds) * 1e9)};
  clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL);
}

static void pin(int core) {
  cpu_set_t cores;
  CPU_ZERO(&cores);
  CPU_SET(core, &cores);
  check(sched_setaffinity(0, sizeof cores, &cores), "sched_setaffinity");
}

// A packet is a nonce, the ciphertext and a tag.
static void seal(Peer *peer, unsigned char *packet, int bytes) {
  int length;
  nonce[0]++;
  memcpy(packet, nonce, NONCE);
  EVP_EncryptInit_ex(peer->encrypt, NULL, NULL, NULL, (unsigned char *)nonce);
  EVP_EncryptUpdate(peer->encrypt, NULL, &length, packet, NONCE);
  EVP_EncryptUpdate(peer->encrypt, packet + NONCE, &length, content, bytes - NONCE - TAG);
  EVP_EncryptFinal_ex(peer->encrypt, packet, &length);
  EVP_CIPHER_CTX_ctrl(peer->encrypt, EVP_CTRL_GCM_GET_TAG, TAG, packet + bytes - TAG);
}

static void unseal(Peer *peer, unsigned char *packet, int bytes) {
  int length;
  uint64_t theirs[2] = {0};
  memcpy(theirs, packet, NONCE);
  EVP_DecryptInit_ex(peer->decrypt, NULL, NULL, NULL, (unsigned char *)theirs);
  EVP_DecryptUpdate(peer->decrypt, NULL, &length, packet, NONCE);
  EVP_DecryptUpdate(peer->decrypt, content, &length, packet + NONCE, bytes - NONCE - TAG);
  EVP_CIPHER_CTX_ctrl(peer->decrypt, EVP_CTRL_GCM_SET_TAG, TAG, packet + bytes - TAG);
  received += EVP_DecryptFinal_ex(peer->decrypt, content, &length) > 0;
}

static void send_records(Flow *flow, double elapsed) {
  while (flow->sent < flow->per_second * elapsed) {
    Peer *peer = &peers[flow->sent++ % peer_count];
    seal(peer, packets[0], flow->bytes);
    check(send(peer->tcp, packets[0], flow->bytes, 0), "send");
  }
}

// Records have one size and arrive whole, so they need no framing.
static void read_records(Peer *peer, int bytes) {
  long length = recv(peer->tcp, packets, sizeof packets / bytes * bytes, MSG_DONTWAIT);
  for (long at = 0; at + bytes <= length; at += bytes) unseal(peer, packets[0] + at, bytes);
}

static void serve(int udp, int epoll, Flow *flows, int tick_hz, int seconds) {
  static struct mmsghdr messages[BATCH];
  static struct iovec vectors[BATCH];
  static struct sockaddr_in addresses[BATCH];
  static struct epoll_event events[BATCH];
  for (int i = 0; i < BATCH; i++) {
    vectors[i].iov_base = packets[i];
    messages[i].msg_hdr = (struct msghdr){&addresses[i], sizeof addresses[i], &vectors[i], 1};
  }

  double start = seconds_of(CLOCK_MONOTONIC);
  for (int tick = 1; tick <= seconds * tick_hz; tick++) {
    double elapsed = (double)tick / tick_hz;
    sleep_until(start + elapsed);
    for (int i = 0; i < BATCH; i++) vectors[i].iov_len = PACKET_MAX;
    for (int count = BATCH; count == BATCH;) {
      count = recvmmsg(udp, messages, BATCH, MSG_DONTWAIT, NULL);
      for (int i = 0; i < count; i++) unseal(peer_at_port[addresses[i].sin_port], packets[i], messages[i].msg_len);
    }
    for (int count = BATCH; count == BATCH;) {
      count = epoll_wait(epoll, events, BATCH, 0);
      for (int i = 0; i < count; i++) read_records(events[i].data.ptr, flows[3].bytes);
    }

    for (int count = BATCH; count == BATCH;) {
      for (count = 0; count < BATCH && flows[0].sent < flows[0].per_second * elapsed; count++) {
        Peer *peer = &peers[flows[0].sent++ % peer_count];
        seal(peer, packets[count], flows[0].bytes);
        addresses[count] = peer->address;
        vectors[count].iov_len = flows[0].bytes;
      }
      check(sendmmsg(udp, messages, count, 0), "sendmmsg");
    }
    send_records(&flows[1], elapsed);
  }
}

// Like the light clients, it looks at its sockets once in a millisecond, and never waits for them.
static void play(int epoll, Flow *flows) {
  static struct epoll_event events[1024];
  double start = seconds_of(CLOCK_MONOTONIC);
  for (long step = 1;; step++) {
    double elapsed = (double)step / CLIENT_HZ;
    sleep_until(start + elapsed);
    int count = epoll_wait(epoll, events, 1024, 0);
    for (int i = 0; i < count; i++) recv(events[i].data.fd, packets, sizeof packets, MSG_DONTWAIT);
    while (flows[2].sent < flows[2].per_second * elapsed) {
      Peer *peer = &peers[flows[2].sent++ % peer_count];
      seal(peer, packets[0], flows[2].bytes);
      check(send(peer->udp, packets[0], flows[2].bytes, 0), "send");
    }
    send_records(&flows[3], elapsed);
  }
}

static int open_socket(int type, struct sockaddr_in *address) {
  int opened = check(socket(AF_INET, type, 0), "socket");
  socklen_t length = sizeof *address;
  *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  check(bind(opened, (struct sockaddr *)address, length), "bind");
  getsockname(opened, (struct sockaddr *)address, &length);
  return opened;
}

static void watch(int epoll, int watched, epoll_data_t data) {
  check(epoll_ctl(epoll, EPOLL_CTL_ADD, watched, &(struct epoll_event){EPOLLIN, data}), "epoll_ctl");
}

int main(int count, char **arguments) {
  if (count != 12) return fputs("usage: see the top of floor.c\n", stderr), 2;
  peer_count = atoi(arguments[1]);
  int tick_hz = atoi(arguments[2]), seconds = atoi(arguments[3]);
  Flow flows[4];
  for (int i = 0; i < 4; i++) {
    long bytes = atol(arguments[5 + 2 * i]);
    bytes = bytes < NONCE + TAG ? NONCE + TAG : bytes > PACKET_MAX ? PACKET_MAX : bytes;
    flows[i] = (Flow){atol(arguments[4 + 2 * i]), bytes};
  }

  struct rlimit files;
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);

  struct sockaddr_in udp_address, tcp_address;
  int udp = open_socket(SOCK_DGRAM, &udp_address), listener = open_socket(SOCK_STREAM, &tcp_address);
  setsockopt(udp, SOL_SOCKET, SO_RCVBUFFORCE, &(int){4 << 20}, sizeof(int));
  listen(listener, 1);
  int server_epoll = epoll_create1(0), client_epoll = epoll_create1(0);
  int *client_ends = calloc(peer_count, sizeof(int));
  peers = calloc(peer_count, sizeof(Peer));
  for (int i = 0; i < peer_count; i++) {
    Peer *peer = &peers[i];
    int key[4] = {i};
    EVP_EncryptInit_ex(peer->encrypt = EVP_CIPHER_CTX_new(), EVP_aes_128_gcm(), NULL, (unsigned char *)key, NULL);
    EVP_DecryptInit_ex(peer->decrypt = EVP_CIPHER_CTX_new(), EVP_aes_128_gcm(), NULL, (unsigned char *)key, NULL);
    peer->udp = open_socket(SOCK_DGRAM, &peer->address);
    peer_at_port[peer->address.sin_port] = peer;
    check(connect(peer->udp, (struct sockaddr *)&udp_address, sizeof udp_address), "connect");
    client_ends[i] = check(socket(AF_INET, SOCK_STREAM, 0), "socket");
    check(connect(client_ends[i], (struct sockaddr *)&tcp_address, sizeof tcp_address), "connect");
    peer->tcp = check(accept(listener, NULL, NULL), "accept");
    setsockopt(peer->tcp, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    setsockopt(client_ends[i], IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    watch(server_epoll, peer->tcp, (epoll_data_t){.ptr = peer});
    watch(client_epoll, peer->udp, (epoll_data_t){.fd = peer->udp});
    watch(client_epoll, client_ends[i], (epoll_data_t){.fd = client_ends[i]});
  }

  if (check(fork(), "fork") == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    pin(1);
    for (int i = 0; i < peer_count; i++) peers[i].tcp = client_ends[i];
    play(client_epoll, flows);
  }

  pin(0);
  double cpu = seconds_of(CLOCK_PROCESS_CPUTIME_ID);
  serve(udp, server_epoll, flows, tick_hz, seconds);
  cpu = seconds_of(CLOCK_PROCESS_CPUTIME_ID) - cpu;

  // A floor that has dropped packets has done too little.
  long expected = (flows[2].per_second + flows[3].per_second) * seconds;
  if (received < 0.95 * expected) return fprintf(stderr, "only %ld of %ld packets arrived\n", received, expected), 1;
  printf("%f\n", cpu / seconds);
}
