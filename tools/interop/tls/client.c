// Apache's C client over TLS or with SASL: makes a znode that only its creator may read, reads it, and prints who that is.
// Arguments: a server; a path; `tls` and CA,CERTIFICATE,KEY, or `sasl`, a mechanism, a user, a file with a password and the server's name.
#include <sasl/sasl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "zookeeper.h"

static void check(int code, const char *what) {
  if (code == ZOK) return;
  printf("%s: %s\n", what, zerror(code));
  exit(1);
}

static void watcher(zhandle_t *zk, int type, int state, const char *path, void *context) {}

int main(int count, char **words) {
  const char *server = words[1], *path = words[2];
  zhandle_t *zk;
  zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
  if (count == 5) {
    zk = zookeeper_init_ssl(server, words[4], watcher, 10000, NULL, NULL, 0);
  } else {
    zoo_sasl_params_t login = {0};
    sasl_client_init(NULL);
    login.service = "zookeeper";
    login.mechlist = words[4];
    login.host = words[7];
    login.callbacks = zoo_sasl_make_basic_callbacks(words[5], NULL, words[6]);
    zk = zookeeper_init_sasl(server, watcher, 10000, NULL, NULL, 0, NULL, &login);
  }
  if (zk == NULL) return 1;
  // A failed authentication closes the handle permanently, a refused certificate only the connection.
  for (int tries = 0; zoo_state(zk) != ZOO_CONNECTED_STATE; tries++) {
    if (is_unrecoverable(zk) || tries > 300) {
      printf("refused: %s\n", zoo_state(zk) == ZOO_AUTH_FAILED_STATE ? "AUTH_FAILED" : "no session");
      return 2;
    }
    usleep(100000);
  }
  char data[16];
  int length = sizeof data;
  struct ACL_vector acl;
  check(zoo_create(zk, path, "secret", 6, &ZOO_CREATOR_ALL_ACL, 0, NULL, 0), "create");
  check(zoo_get(zk, path, 0, data, &length, NULL), "get");
  if (length != 6 || memcmp(data, "secret", 6) != 0) return 1;
  check(zoo_get_acl(zk, path, &acl, NULL), "getAcl");
  printf("%s:%s\n", acl.data[0].id.scheme, acl.data[0].id.id);
  check(zoo_delete(zk, path, -1), "delete");
  zookeeper_close(zk);
  return 0;
}
