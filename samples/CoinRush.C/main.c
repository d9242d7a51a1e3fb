/* A Coin Rush bot in C: it walks to the nearest coin and takes it. docs/guides/engines.md shows how to build it. */
#include <math.h>
#include <stdio.h>
#include <time.h>

#include "coin_rush.h"

static double distance(const coin_rush_coin_t *coin, egregore_position me) {
  return hypot(coin->x - me.x, coin->y - me.y);
}

/* `taking` is the call that waits for its answer, or 0. */
static void chase(egregore_client client, egregore_position me, uint64_t *taking) {
  coin_rush_coin_list coins;
  if (coin_rush_get_coins(client, &coins) != EGREGORE_OK || coins.count == 0) return;
  const coin_rush_coin_t *coin = coins.items;
  for (size_t i = 1; i < coins.count; i++) {
    if (distance(&coins.items[i], me) < distance(coin, me)) coin = &coins.items[i];
  }

  double scale = 127 / fmax(1, distance(coin, me));
  egregore_input input = {.x = (int8_t)(scale * (coin->x - me.x)), .y = (int8_t)(scale * (coin->y - me.y))};
  coin_rush_move(client, input);
  if (distance(coin, me) < 1 && !*taking) coin_rush_call_take(client, coin->id, taking);
}

static void receive(egregore_client client, const egregore_message *message, uint64_t *taking) {
  const coin_rush_win_t *win = coin_rush_as_win(message);
  egregore_string name;
  if (win && egregore_name_of(client, &win->player, &name) == EGREGORE_OK) printf("%s has won the round.\n", name.data);
  if (message->kind == EGREGORE_MESSAGE_ANSWER && message->call == *taking) {
    puts(message->status == EGREGORE_OK ? "Took a coin." : message->text.data);
    *taking = 0;
  }
}

int main(int argc, char **argv) {
  if (argc < 3 || argc > 4) {
    fputs("usage: coin-rush http://HOST:PORT NAME [ROOM]\n", stderr);
    return 64;
  }

  egregore_options options = {.server = argv[1], .name = argv[2], .room = argv[3]};
  egregore_client client = 0;
  egregore_frame frame, last = {0};
  uint64_t taking = 0;
  egregore_status status = coin_rush_join(&options, &client);
  while (status >= 0) {
    nanosleep(&(struct timespec){.tv_nsec = 16000000}, NULL);
    status = egregore_update(client, &frame);
    if (status != EGREGORE_OK) continue;
    for (size_t i = 0; i < frame.message_count; i++) receive(client, &frame.messages[i], &taking);
    if (frame.is_live)
      chase(client, frame.players[0].position, &taking);
    else /* It paces until the server is back. The others see that over their direct links. */
      coin_rush_move(client, (egregore_input){.x = time(NULL) % 2 ? 127 : -127});
    if (frame.player_count != last.player_count || frame.direct_links != last.direct_links)
      printf("%zu players, %d direct links\n", frame.player_count, frame.direct_links);
    last = frame;
    fflush(stdout);
  }

  fprintf(stderr, "error: %s\n", egregore_last_error());
  egregore_leave(client);
  return 69;
}
