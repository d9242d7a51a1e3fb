/* Copies the chests of tests/games/Hoard to another shelf: hoard SERVER */
#include "hoard.h"

#include "check.h"

int main(int argc, char **argv) {
  CHECK(argc == 2);
  egregore_client client;
  OK(hoard_join(&(egregore_options){.server = argv[1]}, &client));
  for (int slot = 0; slot < 12; slot++) {
    const hoard_chest_t *chest = NULL;
    hoard_chest_key_t key = {egregore_str("top"), slot};
    UNTIL(client, !hoard_find_in_chests(client, key, &chest) && chest);
    hoard_chest_t copy = *chest;
    copy.shelf = egregore_str("copy");
    OK(hoard_call_put(client, copy, NULL));
    UNTIL(client, first(EGREGORE_MESSAGE_ANSWER));
  }
  OK(egregore_leave(client));
}
