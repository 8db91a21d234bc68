/*
 * A file in memory with the latency, IOPS and bandwidth of a network volume: slow-disk FILE LIMITS.
 * It is mounted over FILE by FUSE, and src/system/slow-disk.ts makes a block device of it. It ends when the mount is gone.
 * LIMITS is a file that holds `struct limits`. The caller may overwrite it in place at any time.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define DISK_BYTES (32ull << 30)
#define WRITE_BYTES_MAX (1 << 20)
/* The kernel has at most this many requests open, and a few that do not count as background. */
#define BACKGROUND_MAX 256
#define WAITING_MAX (2 * BACKGROUND_MAX)
#define SECOND_NS 1000000000ull
/* A volume that was idle serves a burst: it may make up for this much unused time. */
#define BURST_NS 10000000ull

static int fuse;
static char *disk;
static uint64_t request[(WRITE_BYTES_MAX + 4096) / sizeof(uint64_t)];
/* All 0 for a disk without limits. */
static const volatile struct limits { double latency_ns, request_ns, byte_ns; } *limits;
/* A ring of the reads and writes that are not answered yet. They are answered in the order in which they came. */
static struct transfer { uint64_t id, due_ns, offset; uint32_t bytes, opcode; } waiting[WAITING_MAX];
static unsigned answered, taken;
/* When the requests so far have used up their share of the IOPS and of the bandwidth. */
static uint64_t spent_until_ns;

static uint64_t now_ns(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND_NS + time.tv_nsec;
}

static void reply(uint64_t id, int error, void *body, size_t bytes) {
  struct fuse_out_header header = {sizeof header + bytes, -error, id};
  struct iovec parts[] = {{&header, sizeof header}, {body, bytes}};
  if (writev(fuse, parts, 2) < 0 && errno != ENOENT) exit(1);
}

static uint64_t max(uint64_t a, uint64_t b) { return a > b ? a : b; }

static void enqueue(struct fuse_in_header *header, uint64_t offset, uint32_t bytes) {
  uint64_t now = now_ns();
  spent_until_ns = max(spent_until_ns, now - BURST_NS) + max(limits->request_ns, bytes * limits->byte_ns);
  uint64_t due_ns = max(spent_until_ns, now + (uint64_t)limits->latency_ns);
  waiting[taken++ % WAITING_MAX] = (struct transfer){header->unique, due_ns, offset, bytes, header->opcode};
}

static void answer(struct transfer *transfer) {
  struct fuse_write_out written = {.size = transfer->bytes};
  if (transfer->opcode == FUSE_READ) reply(transfer->id, 0, disk + transfer->offset, transfer->bytes);
  else reply(transfer->id, 0, &written, sizeof written);
}

static void take(struct fuse_in_header *header) {
  void *body = header + 1;
  if (header->opcode == FUSE_INIT) {
    struct fuse_init_out out = {
        .major = 7, .minor = 31, .flags = FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES,
        .max_background = BACKGROUND_MAX, .congestion_threshold = BACKGROUND_MAX,
        .max_write = WRITE_BYTES_MAX, .max_pages = WRITE_BYTES_MAX / 4096};
    reply(header->unique, 0, &out, sizeof out);
  } else if (header->opcode == FUSE_GETATTR || header->opcode == FUSE_SETATTR) {
    struct fuse_attr_out out = {.attr_valid = 86400, .attr = {.ino = 1, .size = DISK_BYTES, .mode = 0100600, .nlink = 1}};
    reply(header->unique, 0, &out, sizeof out);
  } else if (header->opcode == FUSE_OPEN) {
    struct fuse_open_out out = {.open_flags = FOPEN_DIRECT_IO};
    reply(header->unique, 0, &out, sizeof out);
  } else if (header->opcode == FUSE_READ) {
    struct fuse_read_in *in = body;
    enqueue(header, in->offset, in->size);
  } else if (header->opcode == FUSE_WRITE) {
    struct fuse_write_in *in = body;
    enqueue(header, in->offset, in->size);
    memcpy(disk + in->offset, in + 1, in->size);
  } else if (header->opcode != FUSE_FORGET && header->opcode != FUSE_BATCH_FORGET && header->opcode != FUSE_INTERRUPT) {
    reply(header->unique, ENOSYS, NULL, 0);
  }
}

int main(int count, char **words) {
  if (count != 3) return 2;
  limits = mmap(NULL, sizeof *limits, PROT_READ, MAP_SHARED, open(words[2], O_RDONLY), 0);
  disk = mmap(NULL, DISK_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  fuse = open("/dev/fuse", O_RDWR | O_NONBLOCK);
  char options[80];
  snprintf(options, sizeof options, "fd=%d,rootmode=100600,user_id=0,group_id=0", fuse);
  if (limits == MAP_FAILED || disk == MAP_FAILED || fuse < 0 || mount("slow-disk", words[1], "fuse", 0, options) != 0) {
    perror("slow-disk");
    return 1;
  }
  madvise(disk, DISK_BYTES, MADV_HUGEPAGE);
  /* The caller goes on when this process has ended. The child outlives a Ctrl+C, since the file system is still to be unmounted. */
  if (daemon(0, 0) != 0) return 1;
  /* A disk does not wait for a core. */
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1});
  prctl(PR_SET_TIMERSLACK, 1);
  for (;;) {
    uint64_t now = now_ns();
    while (answered != taken && waiting[answered % WAITING_MAX].due_ns <= now) answer(&waiting[answered++ % WAITING_MAX]);
    if (read(fuse, request, sizeof request) > 0) {
      take((struct fuse_in_header *)request);
    } else if (errno == EAGAIN) {
      uint64_t left = waiting[answered % WAITING_MAX].due_ns - now;
      struct timespec timeout = {left / SECOND_NS, left % SECOND_NS};
      ppoll(&(struct pollfd){.fd = fuse, .events = POLLIN}, 1, answered != taken ? &timeout : NULL, NULL);
    } else if (errno != EINTR && errno != ENOENT) {
      return 0;
    }
  }
}
