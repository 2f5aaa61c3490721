/* Updates a package mirror under a file lock. Usage: ./worker wrong|right */
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

static const char lock_path[] = "/dev/shm/shared/mirror.lock";

static void report(const char* event) {
  printf("{\"%s\": \"mirror\"}\n", event);
  fflush(stdout);
}

/* Returns the descriptor that holds the lock, or -1 after an error. */
static int acquire(void) {
  const int fd = open(lock_path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  if (fd < 0) {
    return -1;
  }
  while (flock(fd, LOCK_EX) != 0) {
    if (errno != EINTR) {
      close(fd);
      return -1;
    }
  }
  return fd;
}

static void release(int fd, bool remove_file) {
  if (remove_file) {
    unlink(lock_path);
  }
  close(fd);
}

int main(int argc, char** argv) {
  if (argc != 2) {
    fprintf(stderr, "usage: %s wrong|right\n", argv[0]);
    return 2;
  }
  const bool wrong = strcmp(argv[1], "wrong") == 0;
  for (int round = 0; round < 10; round++) {
    report("wants");
    const int fd = acquire();
    if (fd < 0) {
      report("failed");
    } else {
      report("holds");
      usleep(90000); /* Simulates copying the packages. */
      report("releases");
      release(fd, wrong);
    }
    usleep(250000);
  }
  return 0;
}
