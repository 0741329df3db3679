/*
 * tamada-client VERSION BUILD ARGUMENT...
 *
 * Answers a command line of `tamada` without starting Java, if that is possible. It prints the
 * version itself, and asks the local agent to run `list`, `why` and `db url`. CommandSession.java
 * describes the protocol.
 *
 * The exit code is that of the command, or NOT_ANSWERED. In that case nothing has been printed,
 * and the launcher starts Java.
 */
#define _GNU_SOURCE
#include "locate.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define NOT_ANSWERED 75

/* An agent that is frozen, or busy with other callers, delays a command by this time. */
#define GREETING_TIMEOUT_MILLIS 250
/* A command that takes longer is probably waiting for etcd or a member, and would be repeated. */
#define RESPONSE_TIMEOUT_MILLIS 1250
/* Both timeouts grow with the load of the machine, up to this factor. */
#define MAX_SLOWDOWN 20
/* After the first byte of its response, the agent only has to write the audit log. */
#define COMPLETION_TIMEOUT_MILLIS 20000

#define MAX_REQUEST_BYTES 4096

static char received[1 << 20];
static char request[MAX_REQUEST_BYTES];
static size_t request_length;
static bool output_failed;

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static const char *next(const char *field)
{
    return field + strlen(field) + 1;
}

static int64_t now_millis(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t) now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* A reader such as head may close the pipe when it has read enough. */
static void print(int descriptor, const char *text)
{
    for (size_t left = strlen(text); left > 0;) {
        ssize_t count = write(descriptor, text, left);
        if (count < 0) {
            output_failed |= descriptor == STDOUT_FILENO && errno != EPIPE;
            return;
        }
        text += count;
        left -= (size_t) count;
    }
}

static int finish(int code)
{
    if (!output_failed) {
        return code;
    }
    print(STDERR_FILENO, "Error: could not write to standard output, so the output is incomplete."
                         " Any change that the command has made remains in effect.\n");
    return code == 0 ? 1 : code;
}

/* The agent makes the final decision. This check keeps all other commands away from it. */
static bool is_for_agent(char **words)
{
    while (words[0] != NULL && is_config_option(words[0]) && words[1] != NULL) {
        words += 2;
    }
    return words[0] != NULL
        && (strcmp(words[0], "list") == 0 || strcmp(words[0], "status") == 0
            || strcmp(words[0], "why") == 0
            || (strcmp(words[0], "db") == 0 && words[1] != NULL && strcmp(words[1], "url") == 0));
}

static bool is_stopped(int agent)
{
    struct ucred peer;
    socklen_t size = sizeof peer;
    char text[256] = "";
    if (getsockopt(agent, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) {
        return false;
    }
    snprintf(text, sizeof text, "/proc/%ld/stat", (long) peer.pid);
    FILE *status = fopen(text, "r");
    if (status == NULL) {
        return false;
    }
    const char *name_end = fgets(text, sizeof text, status) == NULL ? NULL : strrchr(text, ')');
    fclose(status);
    return name_end != NULL && starts_with(name_end, ") T");
}

/*
 * Returns the number of processes that compete for each processor. They slow down a new Java
 * process as much as the agent, so giving up early would only add to the load.
 */
static int slowdown(void)
{
    double average = 0;
    int runnable = 0;
    FILE *load = fopen("/proc/loadavg", "r");
    if (load != NULL) {
        if (fscanf(load, "%lf %*f %*f %d", &average, &runnable) != 2) {
            average = 0;
        }
        fclose(load);
    }
    cpu_set_t processors;
    if (sched_getaffinity(0, sizeof processors, &processors) != 0) {
        return 1;
    }
    int factor = (average > runnable ? (int) average : runnable) / CPU_COUNT(&processors);
    return factor < 1 ? 1 : factor > MAX_SLOWDOWN ? MAX_SLOWDOWN : factor;
}

static bool becomes_readable(int agent, int timeout_millis)
{
    struct pollfd polled = {.fd = agent, .events = POLLIN};
    return poll(&polled, 1, timeout_millis) == 1
        || (!is_stopped(agent) && poll(&polled, 1, timeout_millis * (slowdown() - 1)) == 1);
}

/* Reads one message, which ends with an empty field. Returns false if it is incomplete. */
static bool receive(int agent, int timeout_millis)
{
    int64_t deadline = now_millis() + timeout_millis;
    size_t length = 0;
    while (length < 2 || received[length - 1] != '\0' || received[length - 2] != '\0') {
        struct pollfd polled = {.fd = agent, .events = POLLIN};
        int64_t left = deadline - now_millis();
        if (poll(&polled, 1, left < 0 ? 0 : (int) left) != 1) {
            return false;
        }
        ssize_t count = read(agent, received + length, sizeof received - length);
        if (count <= 0) {
            return false;
        }
        length += (size_t) count;
    }
    return true;
}

static bool add_field(char kind, const char *text, size_t length)
{
    if (length + 2 > sizeof request - request_length) {
        return false;
    }
    request[request_length++] = kind;
    memcpy(request + request_length, text, length);
    request_length += length + 1;
    return true;
}

static bool add_text(char kind, const char *text)
{
    return text == NULL || add_field(kind, text, strlen(text));
}

static bool greeting_has(char kind, const char *text)
{
    for (const char *field = received; *field != '\0'; field = next(field)) {
        if (field[0] == kind && strcmp(field + 1, text) == 0) {
            return true;
        }
    }
    return false;
}

/* The two exceptions concern only the launcher. */
static bool affects_commands(const char *variable)
{
    return (starts_with(variable, "PATRONI_") || starts_with(variable, "TAMADA_")
            || starts_with(variable, "DCS_URL="))
        && !starts_with(variable, "TAMADA_TMPDIR=") && !starts_with(variable, "TAMADA_LC_ALL=");
}

/* A value may be a secret of the caller, so only names are sent. The agent must have the value. */
static bool add_variables(void)
{
    for (char **variable = environ; *variable != NULL; variable++) {
        if (affects_commands(*variable)
            && !(greeting_has('v', *variable)
                 && add_field('v', *variable, strcspn(*variable, "=")))) {
            return false;
        }
    }
    return true;
}

static bool send_request(int agent, const char *given_file, char **words)
{
    bool fits = add_variables() && add_text('c', given_file) && add_text('s', getenv("SUDO_USER"));
    for (; fits && *words != NULL; words++) {
        fits = add_text('a', *words);
    }
    return fits && write(agent, request, request_length) == (ssize_t) request_length
        && shutdown(agent, SHUT_WR) == 0;
}

/* The response is complete before anything is printed, so a slow reader cannot delay the agent. */
static int print_response(void)
{
    if (received[0] != 'x') {
        return NOT_ANSWERED;
    }
    for (const char *field = next(received); *field != '\0'; field = next(field)) {
        print(field[0] == '1' ? STDOUT_FILENO : STDERR_FILENO, field + 1);
    }
    return finish(atoi(received + 1));
}

int main(int count, char **arguments)
{
    if (count < 4) {
        return NOT_ANSWERED;
    }
    const char *version = arguments[1];
    const char *build = arguments[2];
    char **words = arguments + 3;
    signal(SIGPIPE, SIG_IGN);

    if (count == 4 && (strcmp(words[0], "--version") == 0 || strcmp(words[0], "-V") == 0)) {
        char line[128];
        snprintf(line, sizeof line, "tamada %s\n", version);
        print(STDOUT_FILENO, line);
        return finish(0);
    }

    char file[PATH_MAX];
    const char *given_file = given_config_file(words);
    if (!is_for_agent(words) || !find_config_file(given_file, file)) {
        return NOT_ANSWERED;
    }
    int agent = connect_to_agent(file);
    if (agent < 0 || !becomes_readable(agent, GREETING_TIMEOUT_MILLIS)
        || !receive(agent, GREETING_TIMEOUT_MILLIS) || !greeting_has('b', build)
        || !greeting_has('c', file) || !send_request(agent, given_file, words)
        || !becomes_readable(agent, RESPONSE_TIMEOUT_MILLIS)
        || !receive(agent, COMPLETION_TIMEOUT_MILLIS)) {
        return NOT_ANSWERED;
    }
    close(agent);
    return print_response();
}
