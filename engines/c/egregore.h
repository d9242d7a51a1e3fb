/* The part of an Egregore client's C API that is the same for every game. C99 or C++11.
 * Include your game's header instead: it adds the typed functions.
 *
 * Ownership. The library copies what you pass before it returns. It owns everything it returns, so you free nothing.
 *   Returned pointers are valid until the next egregore_update or egregore_leave of the same client.
 * Threads. Any thread may call any function, and a client's calls run one at a time. An update on one thread
 *   invalidates the pointers that another holds. The library has threads of its own, but never calls your code.
 *   After the first call, it stays loaded until the process exits. Do not use it in a forked child.
 * Errors. A negative status is an error, which egregore_last_error explains. Unless a function returns EGREGORE_OK,
 *   it leaves its outputs unchanged. No exception leaves the library. It checks handles, null pointers, indexes and
 *   sizes, but cannot detect a dangling pointer.
 * Text is UTF-8; invalid bytes become U+FFFD, and a null string in a call is empty. Names, chat and strings in rows
 * come from other players: do not trust them.
 */
#ifndef EGREGORE_H
#define EGREGORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef int32_t egregore_status;
enum {
  EGREGORE_OK = 0,
  EGREGORE_JOINING = 1,         /* Nothing was done: keep calling egregore_update. */
  EGREGORE_ERROR_HANDLE = -1,   /* The client is 0 or unknown, or has left; or a leaderboard is closed. */
  EGREGORE_ERROR_ARGUMENT = -2, /* A null pointer, or an invalid value. */
  EGREGORE_ERROR_SIZE = -3,     /* A size does not match the game's type. */
  EGREGORE_ERROR_VERSION = -4,  /* The header and the library are from different exports. */
  EGREGORE_ERROR_CONNECT = -5,  /* A join or a fetch has failed. Final: leave, and join again. */
  EGREGORE_ERROR_ENDED = -6,    /* The server has ended the session, for example by a kick. Final. */
  EGREGORE_ERROR_REJECTED = -7, /* The game or the server has rejected a call. */
  EGREGORE_ERROR_LIMIT = -8,    /* A size limit or a rate limit was exceeded. */
  EGREGORE_ERROR_NO_ANSWER = -9, /* The call may have run, but its answer is lost. */
  EGREGORE_ERROR_EXCEPTION = -10 /* The game's or the engine's code has thrown an exception. */
};

/* A handle. 0 is no client, and no value is used twice. A process can have 1,024 clients and seats. */
typedef uint64_t egregore_client;

/* A player's id. All zero is no player. */
typedef struct egregore_peer {
  uint64_t high, low;
} egregore_peer;

/* A point in the game's units. z is 0 in a 2D game. */
typedef struct egregore_position {
  double x, y, z;
} egregore_position;

/* `length` bytes. In a string from the library, `data` is never null, and a zero byte follows them. */
typedef struct egregore_string {
  const char *data;
  size_t length;
} egregore_string;

typedef struct egregore_bytes {
  const uint8_t *items;
  size_t count;
} egregore_bytes;

static inline egregore_string egregore_str(const char *text) {
  egregore_string string = {text, text ? strlen(text) : 0};
  return string;
}

static inline bool egregore_same_peer(egregore_peer a, egregore_peer b) { return a.high == b.high && a.low == b.low; }

/* How to join. Zero all fields, and set those that you need. Only `server` is required. */
typedef struct egregore_options {
  const char *server;         /* http://HOST:PORT or https://HOST, with any path prefix. */
  const char *name;           /* The display name, cut to 32 characters. */
  const char *room;           /* A room's name, or a private room's code. Default: the main world. */
  const char *key_file;       /* Stores the player's identity. Default: a new player each time. */
  const char *token;          /* A JSON Web Token that signs in to an account. */
  const char *modules_folder; /* Stores the state of client modules. */
  const char *party;          /* With `match`: the code that `party_size` players share. */
  const int32_t *load_slot;   /* Starts a private room from this save slot. */
  egregore_bytes load_file;   /* Starts a private room from this save file, unless `items` is null. */
  int32_t party_size;
  int32_t seats;       /* With `match`: the players on this device. Add the further ones after the join. */
  bool create_public;  /* Creates a public room. */
  bool create_private; /* Creates a private room. Like create_public, it ignores `room`. */
  bool match;          /* Waits for a match, with the room options as the criteria. */
  bool spectate;       /* Joins as a spectator. */
  bool relay_only;     /* Opens no direct links. */
  bool hide_address;   /* Hides this machine's IP address from other players. */
  /* The player has agreed to link with strangers, who then learn its IP address. */
  bool link_with_strangers;
} egregore_options;

/* The game's header defines these. */
typedef struct egregore_state egregore_state;
typedef struct egregore_input egregore_input;

/* A player, as it should be drawn in this frame. */
typedef struct egregore_player {
  egregore_peer id;
  egregore_position position;
  egregore_string name;
  const egregore_state *state;
  const egregore_input *input;
} egregore_player;

enum {
  EGREGORE_MESSAGE_ROW = 1,        /* A watched row has changed. Use the game's ..._change_in_ functions. */
  EGREGORE_MESSAGE_EVENT,          /* Use the game's ..._as_ functions. */
  EGREGORE_MESSAGE_ANSWER,         /* `call` has ended with `status`; `text` is the reason of a failure. */
  EGREGORE_MESSAGE_CHAT,           /* `peer` has said `text`. */
  EGREGORE_MESSAGE_NOTICE,         /* `text` is a warning for the player. */
  EGREGORE_MESSAGE_MODULE,         /* The module `text` has sent `size` bytes at `value`. */
  EGREGORE_MESSAGE_MODULE_FAILURE, /* `text` is the exception of a module's client part. */
  EGREGORE_MESSAGE_MODULE_EVENT,   /* The client part of the module `text` has emitted `size` bytes at `value`. */
  EGREGORE_MESSAGE_CANCELLED       /* A predicted event was wrong. Use the game's ..._cancelled_ functions. */
};

/* Something that has happened since the previous update. Fields that its kind does not use are zero or empty. */
typedef struct egregore_message {
  egregore_peer peer;
  uint64_t call;
  egregore_string text;
  const void *before;
  const void *value;
  int32_t size;
  int32_t kind;
  int32_t index; /* Of the table, event or reducer. */
  egregore_status status;
} egregore_message;

/* A further player on a client's device. */
typedef struct egregore_seat {
  egregore_peer id;
  egregore_string refusal; /* Why the server has refused or removed it; otherwise empty. */
  int32_t number;          /* On one player's device, the same number always gives the same id. */
  bool is_joined;
} egregore_seat;

typedef struct egregore_frame {
  egregore_peer self;
  double time_ms;                 /* The server's estimated time, since the Unix epoch. */
  egregore_string room;           /* Its name or code. Empty in the main world. */
  const egregore_player *players; /* The local player and its seats are first, unless it is a spectator. */
  size_t player_count;
  const egregore_message *messages; /* Each is delivered once. Rows precede their events and answers. */
  size_t message_count;
  int32_t direct_links; /* The number of open WebRTC links. */
  bool is_live;         /* False while the client reconnects. Calls then wait. */
} egregore_frame;

typedef struct egregore_room {
  egregore_string name;
  const void *listing; /* Use the game's ..._listing_of function. */
  int32_t players, players_max, spectators, spectators_max;
  bool is_locked;
} egregore_room;

typedef struct egregore_room_list {
  const egregore_room *items;
  size_t count;
} egregore_room_list;

typedef struct egregore_save {
  int64_t id;
  int64_t saved_at_ms; /* Since the Unix epoch. */
  egregore_string title;
  int32_t slot;
} egregore_save;

typedef struct egregore_save_list {
  const egregore_save *items;
  size_t count;
} egregore_save_list;

typedef struct egregore_entry {
  egregore_peer player;
  double score;
  egregore_string name;
  egregore_string key; /* The row's key, as text. */
  int32_t rank;        /* Starts at 1. Equal scores share a rank. */
} egregore_entry;

typedef struct egregore_leaderboard {
  const egregore_entry *top; /* Best first. */
  size_t top_count;
  const egregore_entry *around; /* The player's own entry with its neighbours. */
  size_t around_count;
  const egregore_entry *own; /* Null if the player has no entry. */
  int32_t count;             /* Of the whole leaderboard. */
  bool is_loaded;            /* Whether the server's first answer has arrived. */
} egregore_leaderboard;

/* Explains this thread's last error. Never null, and valid until the thread's next error. */
const char *egregore_last_error(void);

/* Receives, predicts and sends, without blocking. Call it once per frame. It always writes `frame`, which is zero
 * unless the status is EGREGORE_OK or EGREGORE_ERROR_ENDED. */
egregore_status egregore_update(egregore_client client, egregore_frame *frame);

/* Leaves, or cancels the join, and frees the client. Also call it after a final error. Blocks for at most a second. */
egregore_status egregore_leave(egregore_client client);

/* Asks for a seat for a further player on this device. `number` is 1 to 7, or 0 for the lowest free one.
 * Pass the new handle in place of the client's to move, call or leave as that player. A call returns EGREGORE_JOINING
 * until the seat has joined, and EGREGORE_ERROR_ENDED after a refusal; its answer is among the client's messages. In
 * all other functions, the handle stands for its client. egregore_leave of either handle frees the seat. */
egregore_status egregore_add_seat(egregore_client client, const char *name, int32_t number, egregore_client *seat);
egregore_status egregore_read_seat(egregore_client seat, egregore_seat *state);

/* Sends a chat message of 1 to 1,024 bytes. */
egregore_status egregore_say(egregore_client client, const char *text);

/* The name of a current or recent player, or else the start of its id. */
egregore_status egregore_name_of(egregore_client client, const egregore_peer *player, egregore_string *name);

/* Reports a nearby player to the operator, with a reason of 1 to 200 bytes. EGREGORE_ERROR_LIMIT: nothing was sent. */
egregore_status egregore_report(egregore_client client, const egregore_peer *player, const char *reason);

/* Moves a spectator's camera. */
egregore_status egregore_look_at(egregore_client client, const egregore_position *position);

/* Sends at most 60,000 bytes to a module's part on the server. */
egregore_status egregore_send_to_module(egregore_client client, const char *name, const void *bytes, size_t size);

/* Asks a module's part on this client, which answers at once. At most 4,096 times between two updates. */
egregore_status egregore_request_module(egregore_client client, const char *name, const void *bytes, size_t size,
                                        egregore_bytes *answer);

/* Watches a leaderboard, such as "records.wins", until it is closed; at most 8 at a time. `top` is 0 to 100, and
 * `around` 0 to 10 on each side. `per` is the value of the field that [Ranked(Per)] names, or null. */
egregore_status egregore_open_leaderboard(egregore_client client, const char *name, int32_t top, int32_t around,
                                          const char *per, uint64_t *number);
egregore_status egregore_read_leaderboard(egregore_client client, uint64_t number, egregore_leaderboard *board);
egregore_status egregore_close_leaderboard(egregore_client client, uint64_t number);

/* The next three fetch from a server, and block for at most 20 s for each HTTP request. A result is valid until this
 * thread calls the same function again or ends. */

/* The public rooms. */
egregore_status egregore_list_rooms(const char *server, egregore_room_list *rooms);

/* A player's used save slots, in order. `player` needs a `server`, and a `key_file` or a `token`. */
egregore_status egregore_list_saves(const egregore_options *player, egregore_save_list *saves);

/* A slot as a sealed file, for `load_file`. The game must allow save files. */
egregore_status egregore_download_save(const egregore_options *player, int32_t slot, egregore_bytes *file);

/* The game's header wraps the rest with types. Call them directly only in bindings for another language. */
egregore_status egregore_join(uint64_t abi, const egregore_options *options, const void *room_options, size_t size,
                              egregore_client *client);
egregore_status egregore_default_room_options(void *room_options, size_t size);
egregore_status egregore_move(egregore_client client, const void *input, size_t size);
egregore_status egregore_rows(egregore_client client, int32_t table, size_t row_size, void *list);
egregore_status egregore_smoothed_rows(egregore_client client, int32_t table, size_t row_size, void *list);
egregore_status egregore_find(egregore_client client, int32_t table, const void *key, size_t key_size, size_t row_size,
                              void *row);
egregore_status egregore_watch(egregore_client client, int32_t table);
egregore_status egregore_call(egregore_client client, int32_t reducer, const void *arguments, size_t size,
                              uint64_t *call);
egregore_status egregore_query(egregore_client client, int32_t query, const void *arguments, size_t size, void *result,
                               size_t result_size);

#ifdef __cplusplus
}
#endif

#endif
