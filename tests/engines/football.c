/* Four clients play in a rollback room, which leaves no seat to a bot: football SERVER */
#include "football.h"

#include <math.h>

#include "check.h"

enum { PLAYERS = 4, BALL = 8 };

/* A player's index is its seat. The counters track Ada's kicks, goals, and changes to the ball's row. */
static struct player {
  egregore_client client;
  int links, kicks, goals, ball_changes, cancelled_pitch;
} players[PLAYERS], *const ada = &players[0], *const bob = &players[1];

static const football_disc_t *disc(const struct player *viewer, int32_t id) {
  const football_disc_t *row;
  OK(football_find_in_discs(viewer->client, id, &row));
  CHECK(row);
  return row;
}

static void count(struct player *viewer) {
  viewer->links = frame.direct_links;
  for (size_t i = 0; i < frame.message_count; i++) {
    const egregore_message *it = &frame.messages[i];
    const football_disc_t *before, *after;
    viewer->kicks += football_as_kick(it) && football_as_kick(it)->seat == 0;
    viewer->goals += football_as_goal(it) != NULL;
    viewer->ball_changes += football_change_in_discs(it, &before, &after) && before && after && after->id == BALL;
    if (football_cancelled_wail(it)) viewer->cancelled_pitch = football_cancelled_wail(it)->pitch;
  }
}

/* Runs after each update of Ada's client. */
static bool update_others(void) {
  count(ada);
  for (struct player *other = bob; other < players + PLAYERS && other->client; other++) {
    CHECK(egregore_update(other->client, &frame) >= 0);
    count(other);
  }
  return true;
}

#define PLAY_UNTIL(condition) UNTIL(ada->client, update_others() && (condition))

static bool has_seat(int32_t seat) {
  const football_member_t *member;
  const football_disc_t *own;
  return !football_find_in_members(players[seat].client, frame.self, &member) && member && member->seat == seat &&
         !football_find_in_discs(players[seat].client, seat, &own) && own;
}

static int8_t toward(float distance) { return distance > 0.3f ? 127 : distance < -0.3f ? -127 : 0; }

static football_vector2_t direction(football_vector2_t from, football_vector2_t to) {
  float length = hypotf(to.x - from.x, to.y - from.y);
  return (football_vector2_t){(to.x - from.x) / length, (to.y - from.y) / length};
}

/* Ada gets behind the ball, and kicks it at the goal. */
static bool attack(void) {
  football_vector2_t own = disc(ada, 0)->at, ball = disc(ada, BALL)->at;
  football_vector2_t to_ball = direction(own, ball), to_goal = direction(ball, (football_vector2_t){21, 0});
  bool is_aimed = to_ball.x * to_goal.x + to_ball.y * to_goal.y > 0.85f;
  float behind = is_aimed ? 0 : 1.8f;
  int8_t x = toward(ball.x - behind * to_goal.x - own.x), y = toward(ball.y - behind * to_goal.y - own.y);
  OK(football_move(ada->client, (egregore_input){x, y, is_aimed}));
  return true;
}

static bool is_interpolated(const struct player *viewer) {
  football_disc_list drawn;
  OK(football_smooth_discs(viewer->client, &drawn));
  return drawn.items[drawn.count - 1].at.x != disc(viewer, BALL)->at.x;
}

/* Switches Siren.cs on and off. An equal wail would count as the undone one, so each sound has its own pitch. */
static bool sound_siren(void) {
  static int32_t pitch = 440;
  pitch++;
  const football_alarm_t *alarm;
  OK(football_call_toggle(ada->client, pitch, NULL));
  PLAY_UNTIL(!football_find_in_alarms(ada->client, pitch, &alarm) && alarm);
  OK(football_call_toggle(ada->client, pitch, NULL));
  PLAY_UNTIL(!football_find_in_alarms(ada->client, pitch, &alarm) && !alarm);
  return true;
}

int main(int argc, char **argv) {
  CHECK(argc == 2);
  for (int seat = 0; seat < PLAYERS; seat++) {
    OK(football_join(&(egregore_options){.server = argv[1], .room = "blue"}, NULL, &players[seat].client));
    PLAY_UNTIL(has_seat(seat));
  }
  OK(football_watch_discs(bob->client));
  PLAY_UNTIL(ada->links == PLAYERS - 1);

  /* The others leave the pitch to Ada. She simulates their inputs, as they do. */
  for (int seat = 1; seat < PLAYERS; seat++) OK(football_move(players[seat].client, (egregore_input){.move_y = 127}));
  PLAY_UNTIL(disc(bob, 1)->at.y > 12 && disc(ada, 1)->at.y > 12);

  /* The server changes a simulated row. */
  OK(football_call_use_power(bob->client, NULL));
  PLAY_UNTIL(disc(ada, 1)->power != FOOTBALL_POWER_NONE);

  /* A kick is predicted, and a goal waits for its confirmation. */
  ada->goals = bob->goals = bob->ball_changes = 0;
  PLAY_UNTIL(attack() && ada->kicks && bob->kicks && bob->ball_changes && is_interpolated(bob));
  PLAY_UNTIL(attack() && ada->goals && bob->goals);
  const football_score_t *score;
  OK(football_find_in_scores(bob->client, 0, &score));
  CHECK(score->blue + score->red > 0);

  PLAY_UNTIL(sound_siren() && ada->cancelled_pitch > 440);
  for (int seat = 0; seat < PLAYERS; seat++) OK(egregore_leave(players[seat].client));
}
