// Runs the commands of cases.py with Apache's C client.
#define THREADED
#include <inttypes.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zookeeper/zookeeper.h>

static sem_t events;

static void on_event(zhandle_t *zk, int type, int state, const char *path, void *context) {
  (void)zk, (void)state, (void)path, (void)context;
  if (type != ZOO_SESSION_EVENT) sem_post(&events);
}

static int run(zhandle_t *zk, const char *command, const char *path, int bytes) {
  if (strcmp(command, "event") == 0) return sem_wait(&events);
  if (strcmp(command, "watch") == 0) {
    struct Stat stat;
    int code = zoo_exists(zk, path, 1, &stat);
    return code == ZNONODE ? ZOK : code;
  }
  if (strcmp(command, "list") == 0) {
    struct String_vector names;
    int code = zoo_get_children(zk, path, 0, &names);
    if (code == ZOK) deallocate_String_vector(&names);
    return code;
  }
  char *data = calloc(bytes + 1, 1);
  int flags = strcmp(command, "ephemeral") == 0 ? ZOO_EPHEMERAL : 0;
  int code = zoo_create(zk, path, data, bytes, &ZOO_OPEN_ACL_UNSAFE, flags, NULL, 0);
  free(data);
  return code;
}

int main(int count, char **arguments) {
  if (count != 2 || sem_init(&events, 0, 0) != 0) return 2;
  zhandle_t *zk = zookeeper_init(arguments[1], on_event, 30000, NULL, NULL, 0);
  char command[16], path[256];
  int bytes;
  while (scanf("%15s %255s %d", command, path, &bytes) == 3) {
    int code = run(zk, command, path, bytes);
    printf("%d %" PRId64 "\n", code, zoo_client_id(zk)->client_id);
    fflush(stdout);
  }
  return zookeeper_close(zk);
}
