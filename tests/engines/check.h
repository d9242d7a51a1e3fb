/* Assertions for the C tests. They print the failed line, and exit. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define CHECK(condition)                                                                      \
  do {                                                                                        \
    if (!(condition)) {                                                                       \
      printf("line %d: %s; last error: %s\n", __LINE__, #condition, egregore_last_error());   \
      exit(1);                                                                                \
    }                                                                                         \
  } while (0)

#define OK(call) CHECK((call) == EGREGORE_OK)
#define FAILS(error, text, call) CHECK((call) == EGREGORE_ERROR_##error && strstr(egregore_last_error(), text))

static _Thread_local egregore_frame frame;
static _Thread_local egregore_status status;

/* Updates a client until the condition holds, for at most a minute. */
#define UNTIL(client, condition)                                  \
  for (time_t end = time(NULL) + 60;;) {                          \
    status = egregore_update(client, &frame);                     \
    if (condition) break;                                         \
    CHECK(status >= 0 && time(NULL) < end);                       \
    nanosleep(&(struct timespec){.tv_nsec = 5000000}, NULL);      \
  }

/* The frame's first message of a kind, or null. */
static inline const egregore_message *first(int32_t kind) {
  for (size_t i = 0; i < frame.message_count; i++) {
    if (frame.messages[i].kind == kind) return &frame.messages[i];
  }
  return NULL;
}

static inline bool is(egregore_string string, const char *text) {
  return string.length == strlen(text) && strcmp(string.data, text) == 0;
}
