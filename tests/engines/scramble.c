/* Races against the bots for a minute: scramble SERVER. The library prints any desync. */
#include "scramble.h"

#include "check.h"

enum { PLAY_MS = 60000, TURN_MS = 3000, JUMP_MS = 900 };

static egregore_client ada;

static bool is_racing(void) {
  const scramble_race_t *race;
  return !scramble_find_in_races(ada, 0, &race) && race && race->phase == SCRAMBLE_PHASE_RUNNING;
}

int main(int argc, char **argv) {
  CHECK(argc == 2);
  OK(scramble_join(&(egregore_options){.server = argv[1], .room = "blue"}, &ada));
  UNTIL(ada, status == EGREGORE_OK);
  OK(scramble_call_start(ada, NULL));
  UNTIL(ada, is_racing());

  int frames = 0, moves = 0;
  for (double start = frame.time_ms; frame.time_ms < start + PLAY_MS; frames++) {
    int ms = (int)(frame.time_ms - start);
    egregore_position before = frame.players[0].position;
    egregore_input input = {.x = ms / TURN_MS % 2 ? 40 : -40, .y = -127, .buttons = ms / JUMP_MS % 2};
    OK(scramble_move(ada, input));
    nanosleep(&(struct timespec){.tv_nsec = 16000000}, NULL);
    OK(egregore_update(ada, &frame));
    CHECK(frame.is_live);
    moves += memcmp(&before, &frame.players[0].position, sizeof before) != 0;
  }

  /* Without physics, she would move only when the server corrects her, once a second. */
  CHECK(moves > frames / 4);
  OK(egregore_leave(ada));
}
