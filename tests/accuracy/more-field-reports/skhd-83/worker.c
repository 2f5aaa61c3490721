// A single-instance daemon that launches commands. This is a reconstruction of the reported design.
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

// The commands stand for a short script and for an application that stays open.
static const char* const commands[] = {"sleep 1", "sleep 600"};

static int try_lock(int file) {
  const char* variant = getenv("VARIANT");
  if (variant != NULL && strcmp(variant, "right") == 0) {
    struct flock whole_file = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    return fcntl(file, F_SETLK, &whole_file) == 0;
  }
  return flock(file, LOCK_EX | LOCK_NB) == 0;
}

static void launch(const char* command) {
  if (fork() == 0) {
    setsid();
    execl("/bin/sh", "sh", "-c", command, (char*)NULL);
    _exit(127);
  }
}

int main(int argc, char** argv) {
  if (argc != 2) {
    fputs("usage: worker PID_FILE\n", stderr);
    return 2;
  }
  const int file = open(argv[1], O_CREAT | O_RDWR, 0644);
  if (file < 0) {
    perror(argv[1]);
    return 2;
  }
  if (!try_lock(file)) {
    fputs("another instance is running\n", stderr);
    return 1;
  }
  dprintf(file, "%10d\n", getpid());
  puts("{\"holds\": \"daemon\"}");
  fflush(stdout);
  signal(SIGCHLD, SIG_IGN);
  for (unsigned turn = 0;; turn++) {
    sleep(3);
    launch(commands[turn % 2]);
  }
}
