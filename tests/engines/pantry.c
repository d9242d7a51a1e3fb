/* Tests the C API against a server of Pantry.cs: pantry SERVER values|misuse|threads */
#include "pantry.h"

#include <pthread.h>

#include "check.h"

static const char *server;
static const pantry_lid_t lid = {true, 2.25, PANTRY_TASTE_SOUR, {1.5, -2, 3}};
static const egregore_uint8_list no_photo;
static const egregore_string_list no_notes;

static egregore_client enter(egregore_options options, const pantry_rules_t *rules) {
  egregore_client client;
  options.server = server;
  OK(pantry_join(&options, rules, &client));
  UNTIL(client, status == EGREGORE_OK);
  return client;
}

static egregore_status store(egregore_client client, const char *label, egregore_string_list notes) {
  return pantry_call_store(client, label, 0, 0, lid, NULL, NULL, no_photo, notes, NULL);
}

static bool is_lid(pantry_lid_t it) {
  return it.is_on && it.width == 2.25 && it.taste == -1 && it.at.x == 1.5 && it.at.y == -2 && it.at.z == 3;
}

static void rows_and_calls(egregore_client client) {
  uint64_t call;
  egregore_string notes[] = {{"a\0b", 3}, {NULL, 0}};
  OK(pantry_watch_jars(client));
  OK(pantry_call_store(client, "Mûre 🍇", INT64_MIN, PANTRY_MARKS_LAST, lid, &lid, &(int32_t){0},
                       (egregore_uint8_list){(uint8_t[]){0, 255}, 2}, (egregore_string_list){notes, 2}, &call));
  UNTIL(client, first(EGREGORE_MESSAGE_ANSWER));
  const egregore_message *answer = first(EGREGORE_MESSAGE_ANSWER);
  CHECK(answer->call == call && answer->status == EGREGORE_OK && !pantry_as_stored(answer));
  egregore_string_list result = pantry_result_of_store(answer)->value;
  CHECK(result.count == 3 && is(result.items[2], "Mûre 🍇"));

  const pantry_jar_t *jar, *after;
  pantry_jar_list jars;
  OK(pantry_find_in_jars(client, "Mûre 🍇", &jar));
  /* Megabytes of further reads leave it valid. */
  for (int i = 0; i < 10000; i++) OK(pantry_get_jars(client, &jars));
  CHECK(jars.count == 1 && is(jars.items[0].label, "Mûre 🍇"));
  CHECK(jar->register_ && jar->serial == INT64_MIN && jar->weight == 0.5f && jar->marks == UINT64_C(1) << 63);
  CHECK(is_lid(jar->lid) && is_lid(*jar->spare) && *jar->year == 0 && egregore_same_peer(jar->owner, frame.self));
  CHECK(jar->photo.count == 2 && jar->photo.items[1] == 255 && jar->lids.count == 2 && is_lid(jar->lids.items[1]));
  CHECK(jar->notes.items[0].length == 3 && jar->notes.items[0].data[2] == 'b' && is(jar->notes.items[1], ""));

  OK(store(client, "Fig", no_notes));
  UNTIL(client, first(EGREGORE_MESSAGE_EVENT) && is(pantry_as_stored(first(EGREGORE_MESSAGE_EVENT))->label, "Fig"));
  const int32_t *year;
  OK(pantry_query_year_of(client, "Mûre 🍇", &year));
  CHECK(*year == 0);
  OK(pantry_query_year_of(client, "Fig", &year));
  CHECK(!year);

  /* A predicted call changes the table before any update. */
  OK(pantry_call_eat(client, "Fig", NULL));
  OK(pantry_find_in_jars(client, "Fig", &jar));
  CHECK(!jar);
  OK(egregore_update(client, &frame));
  CHECK(pantry_change_in_jars(first(EGREGORE_MESSAGE_ROW), &jar, &after) && is(jar->label, "Fig") && !after);
}

static void motion(egregore_client client) {
  pantry_moth_list moths;
  pantry_ant_list ants;
  OK(pantry_move(client, (egregore_input){.gear = 7, .push = -300, .grip_lean_y = 0.5f}));
  /* The game counts in whole steps, so only interpolation gives these values. */
  UNTIL(client, frame.players[0].position.x < -0.25 && frame.players[0].state->wheel % 1000 != 0);
  CHECK(frame.players[0].state->gear == 7 && frame.players[0].input->push == -300);
  CHECK(frame.players[0].input->grip_lean_y == 0.5f);
  UNTIL(client, !pantry_smooth_moths(client, &moths) && moths.count && moths.items->x != (int)moths.items->x);
  UNTIL(client, !pantry_smooth_ants(client, &ants) && ants.count && ants.items->body.at.x > 1);
}

static void messages(egregore_client client) {
  const egregore_message *message;
  egregore_string name;
  OK(egregore_say(client, "Hello"));
  UNTIL(client, (message = first(EGREGORE_MESSAGE_CHAT)));
  OK(egregore_name_of(client, &message->peer, &name));
  CHECK(is(message->text, "Hello!") && is(name, "Zoë"));
  OK(egregore_send_to_module(client, "echo", "abc", 3));
  UNTIL(client, (message = first(EGREGORE_MESSAGE_MODULE)));
  CHECK(is(message->text, "echo") && message->size == 3 && memcmp(message->value, "abc", 3) == 0);

  egregore_bytes answer;
  FAILS(ARGUMENT, "no client part", egregore_request_module(client, "none", NULL, 0, &answer));
  OK(egregore_request_module(client, "echo", "ab", 2, &answer));
  CHECK(answer.count == 4 && memcmp(answer.items, "abab", 4) == 0);
  UNTIL(client, (message = first(EGREGORE_MESSAGE_MODULE_EVENT)));
  CHECK(is(message->text, "echo") && message->size == 2 && memcmp(message->value, "ab", 2) == 0);
  for (int i = 0; i < 4096; i++) OK(egregore_request_module(client, "echo", NULL, 0, &answer));
  FAILS(LIMIT, "one frame", egregore_request_module(client, "echo", NULL, 0, &answer));
}

static void leaderboard(egregore_client client) {
  uint64_t number;
  egregore_leaderboard board;
  FAILS(ARGUMENT, "cooks.stars", egregore_open_leaderboard(client, "none", 1, 1, NULL, &number));
  for (int i = 0; i < 8; i++) OK(egregore_open_leaderboard(client, "cooks.stars", 0, 1, NULL, &number));
  FAILS(LIMIT, "at most 8", egregore_open_leaderboard(client, "cooks.stars", 0, 1, NULL, &number));
  UNTIL(client, !egregore_read_leaderboard(client, number, &board) && board.is_loaded && board.own);
  CHECK(board.count == 1 && board.top_count == 0 && board.around_count == 1 && is(board.around->name, "Zoë"));
  CHECK(board.own->rank == 1 && board.own->score == 4 && egregore_same_peer(board.own->player, frame.self));
  OK(egregore_close_leaderboard(client, number));
  FAILS(HANDLE, "not open", egregore_read_leaderboard(client, number, &board));
}

static void seats(void) {
  egregore_client client = enter((egregore_options){.create_private = true}, NULL), bo, cy;
  egregore_seat seat;
  const pantry_jar_t *jar;
  FAILS(ARGUMENT, "not a seat", egregore_read_seat(client, &seat));
  FAILS(ARGUMENT, "'seat'", egregore_add_seat(client, "Bo", 0, NULL));
  OK(egregore_add_seat(client, "Bo", 0, &bo));
  CHECK(store(bo, "Plum", no_notes) == EGREGORE_JOINING);
  UNTIL(client, !egregore_read_seat(bo, &seat) && seat.is_joined);
  CHECK(seat.number == 1 && is(seat.refusal, "") && is(frame.players[1].name, "Bo"));
  OK(pantry_move(bo, (egregore_input){.push = 1}));
  UNTIL(client, frame.players[1].position.x > 0.25);
  CHECK(frame.players[0].position.x == 0);
  OK(store(bo, "Plum", no_notes));
  UNTIL(client, first(EGREGORE_MESSAGE_ANSWER));
  OK(pantry_find_in_jars(client, "Plum", &jar));
  CHECK(jar && egregore_same_peer(jar->owner, seat.id));

  /* The game allows two players on a device. */
  FAILS(ARGUMENT, "free number", egregore_add_seat(client, "Cy", 1, &cy));
  OK(egregore_add_seat(client, "Cy", 0, &cy));
  UNTIL(client, !egregore_read_seat(cy, &seat) && seat.refusal.length > 0);
  FAILS(ENDED, seat.refusal.data, store(cy, "Pear", no_notes));

  OK(egregore_leave(bo));
  FAILS(HANDLE, "has left", egregore_read_seat(bo, &seat));
  UNTIL(client, frame.player_count == 1);
  OK(egregore_leave(client));
  FAILS(HANDLE, "has left", egregore_read_seat(cy, &seat));
}

static void saves(void) {
  egregore_options player = {.server = server, .key_file = "c.key", .create_private = true};
  egregore_client client = enter(player, &(pantry_rules_t){.shelves = 9});
  OK(pantry_call_preserve(client, NULL));
  UNTIL(client, first(EGREGORE_MESSAGE_ANSWER));
  OK(egregore_leave(client));

  egregore_save_list list;
  egregore_bytes file;
  FAILS(ARGUMENT, "key file", egregore_list_saves(&(egregore_options){.server = server}, &list));
  OK(egregore_list_saves(&player, &list));
  FAILS(CONNECT, "", egregore_download_save(&player, 0, &file));
  OK(egregore_download_save(&player, 1, &file));
  CHECK(list.count == 1 && list.items->slot == 1 && is(list.items->title, "Winter") && list.items->saved_at_ms > 1e12);

  const pantry_player_t *row;
  client = enter((egregore_options){.load_file = file}, NULL);
  OK(pantry_find_in_players(client, (pantry_cell_t){1, -2}, &row));
  CHECK(row->default_ == 9);
  OK(egregore_leave(client));
}

static void reports(egregore_client client) {
  FAILS(LIMIT, "another player", egregore_report(client, &frame.self, "Too modest"));
  egregore_client thief = enter((egregore_options){.room = frame.room.data}, NULL);
  UNTIL(client, frame.player_count == 2);
  OK(egregore_report(client, &frame.players[1].id, "Steals jam"));
  OK(egregore_leave(thief));
}

static void values(void) {
  pantry_rules_t rules;
  OK(pantry_default_room_options(&rules));
  CHECK(rules.shelves == 3);
  rules.shelves = 5;
  egregore_client client = enter((egregore_options){.name = "Zoë", .create_public = true}, &rules);
  CHECK(frame.is_live && frame.time_ms > 1e12 && frame.player_count == 1 && is(frame.players[0].name, "Zoë"));
  const pantry_player_t *row;
  OK(pantry_find_in_players(client, (pantry_cell_t){1, -2}, &row));
  CHECK(row->default_ == 5);
  rows_and_calls(client);
  motion(client);
  messages(client);
  leaderboard(client);

  egregore_room_list rooms;
  UNTIL(client, !egregore_list_rooms(server, &rooms) && rooms.count == 1);
  CHECK(is(rooms.items->name, frame.room.data) && rooms.items->players == 1 && rooms.items->spectators_max == 1);
  CHECK(is(pantry_listing_of(rooms.items)->title, "Larder"));
  egregore_client spectator = enter((egregore_options){.room = rooms.items->name.data, .spectate = true}, NULL);
  OK(egregore_look_at(spectator, &(egregore_position){0}));
  UNTIL(spectator, frame.player_count == 1 && is(frame.players[0].name, "Zoë"));
  OK(egregore_leave(spectator));
  OK(egregore_update(client, &frame));
  reports(client);
  OK(egregore_leave(client));
  seats();
  saves();
}

static void bad_handle(egregore_client client) {
  pantry_moth_list moths;
  const pantry_moth_t *moth;
  FAILS(HANDLE, "has left", egregore_update(client, &frame));
  CHECK(frame.player_count == 0);
  FAILS(HANDLE, "", egregore_leave(client));
  FAILS(HANDLE, "", egregore_say(client, "a"));
  FAILS(HANDLE, "", egregore_name_of(client, &frame.self, &frame.room));
  FAILS(HANDLE, "", egregore_look_at(client, &lid.at));
  FAILS(HANDLE, "", egregore_send_to_module(client, "echo", "", 0));
  FAILS(HANDLE, "", pantry_move(client, (egregore_input){0}));
  FAILS(HANDLE, "", pantry_get_moths(client, &moths));
  FAILS(HANDLE, "", pantry_smooth_moths(client, &moths));
  FAILS(HANDLE, "", pantry_find_in_moths(client, 1, &moth));
  FAILS(HANDLE, "", pantry_watch_moths(client));
  FAILS(HANDLE, "", pantry_call_eat(client, "", NULL));
  FAILS(HANDLE, "", pantry_query_spin(client, &(int32_t){0}));
}

static void bad_joins(void) {
  egregore_client client;
  egregore_options options = {.server = server};
  FAILS(ARGUMENT, "'options'", pantry_join(NULL, NULL, &client));
  FAILS(ARGUMENT, "'client'", pantry_join(&options, NULL, NULL));
  FAILS(ARGUMENT, "URL", pantry_join(&(egregore_options){.server = "localhost:80"}, NULL, &client));
  FAILS(VERSION, "different export", egregore_join(PANTRY_ABI + 1, &options, NULL, 0, &client));
  FAILS(SIZE, "not 1", egregore_join(PANTRY_ABI, &options, "", 1, &client));
  FAILS(ARGUMENT, "'room_options'", pantry_default_room_options(NULL));
  FAILS(ARGUMENT, "'rooms'", egregore_list_rooms(server, NULL));

  OK(pantry_join(&options, NULL, &client));
  CHECK(egregore_say(client, "Too early") == EGREGORE_JOINING);
  OK(egregore_leave(client));

  options.server = "http://127.0.0.1:9";
  FAILS(CONNECT, "refused", egregore_list_rooms(options.server, &(egregore_room_list){0}));
  OK(pantry_join(&options, NULL, &client));
  UNTIL(client, status == EGREGORE_ERROR_CONNECT);
  FAILS(CONNECT, "refused", egregore_say(client, "a"));
  OK(egregore_leave(client));
}

static void bad_arguments(egregore_client client) {
  uint64_t room[64] = {0};
  FAILS(ARGUMENT, "'frame'", egregore_update(client, NULL));
  FAILS(ARGUMENT, "'rows'", pantry_get_jars(client, NULL));
  FAILS(ARGUMENT, "'row'", pantry_find_in_jars(client, "", NULL));
  FAILS(ARGUMENT, "'input'", egregore_move(client, NULL, sizeof(egregore_input)));
  FAILS(ARGUMENT, "'text'", egregore_say(client, NULL));
  FAILS(ARGUMENT, "'player'", egregore_name_of(client, NULL, NULL));
  FAILS(ARGUMENT, "spectator", egregore_look_at(client, &lid.at));
  FAILS(ARGUMENT, "null", egregore_send_to_module(client, "echo", NULL, 1));
  FAILS(ARGUMENT, "null", store(client, "a", (egregore_string_list){NULL, 1}));
  FAILS(ARGUMENT, "items", store(client, "a", (egregore_string_list){&frame.room, SIZE_MAX}));
  FAILS(ARGUMENT, "no table -1", egregore_watch(client, -1));
  FAILS(ARGUMENT, "no reducer 4", egregore_call(client, 4, room, 1, NULL));
  FAILS(SIZE, "'input' must be 20, not 3", egregore_move(client, room, 3));
  FAILS(SIZE, "'row'", egregore_rows(client, 0, 1, room));
  FAILS(SIZE, "'row'", egregore_smoothed_rows(client, 0, 1, room));
  FAILS(SIZE, "'key'", egregore_find(client, 0, room, 1, sizeof(pantry_jar_t), room));
  FAILS(SIZE, "'arguments'", egregore_call(client, 0, room, SIZE_MAX, NULL));
  FAILS(SIZE, "'arguments'", egregore_query(client, 0, room, 0, room, 8));
}

static void misuse(void) {
  bad_handle(0);
  bad_handle(UINT64_MAX);
  bad_joins();
  egregore_client client = enter((egregore_options){.create_private = true}, NULL);
  bad_arguments(client);
  FAILS(EXCEPTION, "NullReferenceException", pantry_query_year_of(client, "none", &(const int32_t *){0}));
  FAILS(EXCEPTION, "StepBudgetException", pantry_query_spin(client, &(int32_t){0}));

  const egregore_message *answer;
  OK(store(client, "", no_notes));
  UNTIL(client, (answer = first(EGREGORE_MESSAGE_ANSWER)));
  CHECK(answer->status == EGREGORE_ERROR_REJECTED && is(answer->text, "A jar needs a label."));
  CHECK(!pantry_result_of_store(answer));

  OK(pantry_call_misbehave(client, NULL));
  for (int i = 1; i < 256; i++) OK(store(client, "a", no_notes));
  FAILS(LIMIT, "Too many calls", store(client, "a", no_notes));
  UNTIL(client, status == EGREGORE_ERROR_ENDED);
  /* The client cannot know whether a call that it has sent has run. */
  CHECK(frame.message_count > 0 && frame.messages[frame.message_count - 1].status == EGREGORE_ERROR_NO_ANSWER);
  FAILS(ENDED, "Out of my pantry.", store(client, "a", no_notes));
  FAILS(ENDED, "Out of my pantry.", pantry_move(client, (egregore_input){0}));
  OK(egregore_leave(client));
  bad_handle(client);
}

static void *update_until_left(void *client) {
  pantry_moth_list moths;
  while (!(status = egregore_update(*(egregore_client *)client, &frame)) &&
         !(status = pantry_smooth_moths(*(egregore_client *)client, &moths))) {
  }
  FAILS(HANDLE, "has left", status);
  return NULL;
}

static void threads(void) {
  egregore_client client = enter((egregore_options){.create_private = true}, NULL);
  FAILS(ARGUMENT, "'text'", egregore_say(client, NULL));
  pthread_t others[3];
  for (int i = 0; i < 3; i++) CHECK(!pthread_create(&others[i], NULL, update_until_left, &client));
  double end_ms = frame.time_ms + 2000;
  UNTIL(client, frame.time_ms > end_ms);
  OK(egregore_leave(client));
  for (int i = 0; i < 3; i++) pthread_join(others[i], NULL);
  CHECK(strstr(egregore_last_error(), "'text'"));
}

int main(int argc, char **argv) {
  CHECK(argc == 3);
  server = argv[1];
  (!strcmp(argv[2], "values") ? values : !strcmp(argv[2], "misuse") ? misuse : threads)();
}
