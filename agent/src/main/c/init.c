/*
 * tamada-init [--own=DIRECTORY]... PROGRAM [ARGUMENT]...
 *
 * The first process of a container. It runs the agent, forwards signals to it, reaps orphaned
 * processes, and restarts the agent when it dies. PostgreSQL and etcd keep running meanwhile, and
 * the next agent adopts them. The guard fences a primary that has no agent in time.
 *
 * If root starts it, it changes the owner of the named directories and of $PGDATA to `postgres`,
 * and continues as that user. If another user starts it, it leaves the directories unchanged.
 *
 * It exits with the agent's exit code if the agent exited cleanly, was asked to stop, or reported
 * an unusable configuration with exit code 2. After any other exit, it starts the agent again.
 */
#define _GNU_SOURCE
#include "owner.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define OPTION_OWN "--own="
#define MOST_DIRECTORIES 16

#define EXIT_IN_ORDER 0
#define EXIT_CONFIGURATION 2
#define EXIT_NOT_EXECUTABLE 126
#define EXIT_NOT_FOUND 127
#define EXIT_SIGNAL 128

/* The delay before a restart. It doubles while the agent keeps exiting early. */
#define SHORTEST_PAUSE_MILLIS 100
#define LONGEST_PAUSE_MILLIS 10000
#define LONG_LIFE_MILLIS 30000

/* How long the remaining processes may take to shut down cleanly. */
#define FAREWELL_MILLIS 8000
#define LOOK_AGAIN_MILLIS 50

#define GUARD "tamada-guard"

static const int handled[] = {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2};

static sigset_t waited_for;
static sigset_t mask_before;
static char oom_score_before[16];
static char *const *command;

static pid_t agent;
static int64_t agent_since;
static int64_t start_at;
static int64_t pause_millis = SHORTEST_PAUSE_MILLIS;
static int stopping;
static int over; /* whether the agent has exited and will not be restarted */
static int code;

static int64_t millis(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t) now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Whoever reads our output may have stopped reading; the first process waits for nobody. */
static void say(const char *format, ...)
{
    char line[512];
    va_list values;
    va_start(values, format);
    int length = vsnprintf(line, sizeof line, format, values);
    va_end(values);
    struct pollfd out = {.fd = STDERR_FILENO, .events = POLLOUT};
    if (length > 0 && poll(&out, 1, 0) == 1 && (out.revents & POLLOUT) != 0) {
        size_t size = (size_t) length < sizeof line ? (size_t) length : sizeof line - 1;
        if (write(STDERR_FILENO, line, size) < 0) {
            errno = 0;
        }
    }
}

static void write_oom_score(const char *score)
{
    int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
    if (file >= 0) {
        if (write(file, score, strlen(score)) < 0) {
            errno = 0;
        }
        close(file);
    }
}

/* Limited by the user's privileges. Without this process, nothing restarts the agent. */
static void protect(void)
{
    int file = open("/proc/self/oom_score_adj", O_RDONLY | O_CLOEXEC);
    if (file >= 0) {
        ssize_t length = read(file, oom_score_before, sizeof oom_score_before - 1);
        oom_score_before[length > 0 ? length : 0] = '\0';
        close(file);
        write_oom_score("-1000");
    }
    mlockall(MCL_CURRENT);
}

static void become_child(void)
{
    if (oom_score_before[0] != '\0') {
        write_oom_score(oom_score_before);
    }
    /* A group of its own: Ctrl-C at a terminal then comes once, from us. */
    setpgid(0, 0);
    signal(SIGPIPE, SIG_DFL);
    sigprocmask(SIG_SETMASK, &mask_before, NULL);
    execvp(command[0], command);
    int reason = errno;
    say("tamada-init: %s: %s\n", command[0], strerror(reason));
    _exit(reason == ENOENT ? EXIT_NOT_FOUND : EXIT_NOT_EXECUTABLE);
}

static void start_agent(void)
{
    pid_t child = fork();
    if (child == 0) {
        become_child();
    }
    if (child < 0) {
        say("tamada-init: cannot start a process: %s\n", strerror(errno));
        start_at = millis() + LONGEST_PAUSE_MILLIS;
        return;
    }
    agent = child;
    agent_since = millis();
}

static void agent_ended(int status)
{
    agent = 0;
    code = WIFSIGNALED(status) ? EXIT_SIGNAL + WTERMSIG(status) : WEXITSTATUS(status);
    over = stopping || code == EXIT_IN_ORDER || code == EXIT_CONFIGURATION
           || code == EXIT_NOT_EXECUTABLE || code == EXIT_NOT_FOUND;
    if (over) {
        return;
    }
    int64_t now = millis();
    if (now - agent_since >= LONG_LIFE_MILLIS) {
        pause_millis = SHORTEST_PAUSE_MILLIS;
    }
    say("tamada-init: the agent has exited with %s %d; restarting it in %lld ms\n",
        WIFSIGNALED(status) ? "signal" : "exit code",
        WIFSIGNALED(status) ? WTERMSIG(status) : code, (long long) pause_millis);
    start_at = now + pause_millis;
    pause_millis = 2 * pause_millis < LONGEST_PAUSE_MILLIS ? 2 * pause_millis : LONGEST_PAUSE_MILLIS;
}

static void reap(void)
{
    int status;
    pid_t ended;
    while ((ended = waitpid(-1, &status, WNOHANG)) > 0) {
        if (ended == agent) {
            agent_ended(status);
        }
    }
}

static void wait_for_signal(int64_t patience)
{
    struct timespec limit = {.tv_sec = patience / 1000, .tv_nsec = patience % 1000 * 1000000};
    int number = sigtimedwait(&waited_for, NULL, patience < 0 ? NULL : &limit);
    if (number == SIGTERM || number == SIGINT) {
        stopping = 1;
        over = agent == 0;
    }
    if (number > 0 && number != SIGCHLD && agent != 0) {
        kill(agent, number);
    }
}

/* Name and parent of a process, from `PID (NAME) STATE PARENT ...`. */
static pid_t parent_of(pid_t pid, char *name, size_t size)
{
    char path[64];
    char text[256];
    snprintf(path, sizeof path, "/proc/%ld/stat", (long) pid);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t length = file < 0 ? 0 : read(file, text, sizeof text - 1);
    if (file >= 0) {
        close(file);
    }
    text[length > 0 ? length : 0] = '\0';
    char *begin = strchr(text, '(');
    char *end = strrchr(text, ')');
    long parent;
    char state;
    if (begin == NULL || end == NULL || sscanf(end + 1, " %c %ld", &state, &parent) != 2
        || state == 'Z') {
        return 0;
    }
    *end = '\0';
    snprintf(name, size, "%s", begin + 1);
    return (pid_t) parent;
}

/*
 * How many children there still are, but for guards, which end by themselves. Each gets the signal,
 * unless it is 0.
 */
static int tell_children(int signal_number)
{
    int count = 0;
    DIR *processes = opendir("/proc");
    if (processes == NULL) {
        return 0;
    }
    struct dirent *entry;
    while ((entry = readdir(processes)) != NULL) {
        char name[64];
        pid_t pid = (pid_t) strtol(entry->d_name, NULL, 10);
        if (pid > 0 && parent_of(pid, name, sizeof name) == getpid() && strcmp(name, GUARD) != 0) {
            count++;
            if (signal_number != 0) {
                kill(pid, signal_number);
            }
        }
    }
    closedir(processes);
    return count;
}

/*
 * After a clean exit of the agent, no process is left. Otherwise servers remain, which the exit of
 * the container would kill. SIGINT is PostgreSQL's fast shutdown, and also stops etcd cleanly.
 */
static void farewell(void)
{
    int64_t until = millis() + FAREWELL_MILLIS;
    if (tell_children(0) == 0) {
        return;
    }
    say("tamada-init: stopping the processes that the agent has left running\n");
    tell_children(SIGINT);
    while (tell_children(0) > 0 && millis() < until) {
        wait_for_signal(LOOK_AGAIN_MILLIS);
        reap();
    }
    reap();
}

static int options(int count, char **arguments, char **directories, int *named)
{
    int i = 1;
    for (; i < count && strncmp(arguments[i], OPTION_OWN, strlen(OPTION_OWN)) == 0; i++) {
        if (*named == MOST_DIRECTORIES) {
            fprintf(stderr, "tamada-init: %s may be given at most %d times\n", OPTION_OWN,
                    MOST_DIRECTORIES);
            exit(EXIT_CONFIGURATION);
        }
        directories[(*named)++] = arguments[i] + strlen(OPTION_OWN);
    }
    if (i >= count || arguments[i][0] == '-') {
        fprintf(stderr, "usage: tamada-init [--own=DIRECTORY]... PROGRAM [ARGUMENT]...\n");
        exit(EXIT_CONFIGURATION);
    }
    return i;
}

int main(int count, char **arguments)
{
    char *directories[MOST_DIRECTORIES + 1];
    int named = 0;
    command = arguments + options(count, arguments, directories, &named);
    protect();
    if (geteuid() == 0) {
        /* A volume that is mounted there, below one that is ours already, is root's at first. */
        char *data = getenv("PGDATA");
        if (data != NULL && access(data, F_OK) == 0) {
            directories[named++] = data;
        }
        owner_become(directories, named);
    }
    sigemptyset(&waited_for);
    for (size_t i = 0; i < sizeof handled / sizeof handled[0]; i++) {
        sigaddset(&waited_for, handled[i]);
    }
    sigprocmask(SIG_BLOCK, &waited_for, &mask_before);
    signal(SIGPIPE, SIG_IGN);
    prctl(PR_SET_CHILD_SUBREAPER, 1); /* where it is not the first process of all */
    while (!over) {
        int64_t wait = agent != 0 ? -1 : start_at - millis();
        if (agent == 0 && wait <= 0) {
            start_agent();
            continue;
        }
        wait_for_signal(wait);
        reap();
    }
    farewell();
    return code;
}
