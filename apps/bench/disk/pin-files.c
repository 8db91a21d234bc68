/*
 * Keeps the files of a directory in the page cache, until it is killed: pin-files DIRECTORY.
 * Some virtual machines evict idle pages within seconds, although memory is free.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <ftw.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#define FILES_MAX 1024
#define OPEN_DIRECTORIES_MAX 8

/* A slot is free if it has no bytes. A mapping keeps its inode in use, so no other file gets that number. */
static struct pin { ino_t inode; void *start; off_t bytes; bool is_listed; } pins[FILES_MAX];

static struct pin *slot_of(ino_t inode) {
  struct pin *free_slot = NULL;
  for (struct pin *pin = pins; pin < pins + FILES_MAX; pin++) {
    if (pin->bytes == 0) free_slot = pin;
    else if (pin->inode == inode) return pin;
  }
  return free_slot;
}

static void unpin(struct pin *pin) {
  if (pin->bytes > 0) munmap(pin->start, pin->bytes);
  pin->bytes = 0;
}

static int visit(const char *path, const struct stat *status, int kind) {
  if (kind != FTW_F || status->st_size == 0) return 0;
  struct pin *pin = slot_of(status->st_ino);
  if (pin == NULL) return 1;
  pin->is_listed = true;
  if (pin->bytes == status->st_size) return 0;
  int file = open(path, O_RDONLY);
  void *start = mmap(NULL, status->st_size, PROT_READ, MAP_SHARED | MAP_LOCKED, file, 0);
  close(file);
  /* The file may have been removed since it was listed. */
  if (start == MAP_FAILED) return 0;
  unpin(pin);
  *pin = (struct pin){status->st_ino, start, status->st_size, true};
  return 0;
}

int main(int count, char **words) {
  if (count != 2) return 2;
  for (;; sleep(1)) {
    if (ftw(words[1], visit, OPEN_DIRECTORIES_MAX) > 0) {
      fprintf(stderr, "pin-files: more than %d files\n", FILES_MAX);
      return 1;
    }
    for (struct pin *pin = pins; pin < pins + FILES_MAX; pin++) {
      if (!pin->is_listed) unpin(pin);
      pin->is_listed = false;
    }
  }
}
