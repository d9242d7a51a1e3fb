/* Joins the arena, which uses most modules, and walks: arena SERVER */
#include "voxel_arena_game.h"

#include "check.h"

int main(int argc, char **argv) {
  CHECK(argc == 2);
  egregore_client client;
  OK(voxel_arena_game_join(&(egregore_options){.server = argv[1], .name = "Cy"}, &client));
  UNTIL(client, status == EGREGORE_OK);
  egregore_position start = frame.players[0].position;
  OK(voxel_arena_game_move(client, (egregore_input){.buttons = 1}));
  UNTIL(client, frame.players[0].position.x != start.x || frame.players[0].position.z != start.z);
  voxel_arena_game_npc_list npcs;
  UNTIL(client, !voxel_arena_game_get_npcs(client, &npcs) && npcs.count > 0);
  OK(egregore_leave(client));
}
