/* Closes the library after a call, as Mono does on exit. Its threads go on, so it must stay loaded. */
#include <assert.h>
#include <dlfcn.h>

static const char name[] = "libegregore_client.so";

int main(void) {
  assert(!dlopen(name, RTLD_NOW | RTLD_NOLOAD));
  void *library = dlopen(name, RTLD_NOW);
  assert(library);
  const char *(*last_error)(void) = dlsym(library, "egregore_last_error");
  last_error();
  assert(dlclose(library) == 0);
  assert(dlopen(name, RTLD_NOW | RTLD_NOLOAD));
}
