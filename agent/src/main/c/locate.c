#define _GNU_SOURCE
#include "locate.h"

#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define DATA_DIR_KEY "data_dir:"

bool is_config_option(const char *word)
{
    return strcmp(word, "-c") == 0 || strcmp(word, "--config-file") == 0;
}

const char *given_config_file(char **words)
{
    for (; *words != NULL; words++) {
        if (is_config_option(*words)) {
            return words[1];
        }
    }
    return NULL;
}

static bool join(char path[PATH_MAX], const char *directory, const char *name)
{
    return snprintf(path, PATH_MAX, "%s/%s", strcmp(directory, "/") == 0 ? "" : directory, name)
        < PATH_MAX;
}

static bool make_absolute(const char *name, char file[PATH_MAX])
{
    char directory[PATH_MAX];
    if (name[0] == '/') {
        return join(file, "/", name + 1);
    }
    return getcwd(directory, sizeof directory) != NULL
        && join(file, directory, strncmp(name, "./", 2) == 0 ? name + 2 : name);
}

bool find_config_file(const char *given, char file[PATH_MAX])
{
    if (given != NULL) {
        return make_absolute(given, file);
    }
    if (getenv("TAMADA_URL") != NULL) {
        return false;
    }
    const char *named = getenv("PATRONICTL_CONFIG_FILE");
    if (named != NULL && named[0] != '\0') {
        return make_absolute(named, file);
    }
    const struct passwd *user = getpwuid(getuid());
    return user != NULL && strlen(user->pw_dir) > 1
        && join(file, user->pw_dir, ".config/tamada/tamada.yml")
        && (access(file, R_OK) == 0 || make_absolute("/etc/tamada/tamada.yml", file));
}

/* Returns the value of a line `data_dir: VALUE` without its quotes, or NULL for another line. */
static char *data_directory_in(char *line)
{
    line += strspn(line, " ");
    if (strncmp(line, DATA_DIR_KEY, strlen(DATA_DIR_KEY)) != 0) {
        return NULL;
    }
    char *value = line + strlen(DATA_DIR_KEY);
    value += strspn(value, " '\"");
    char *comment = strstr(value, " #");
    size_t length = comment == NULL ? strlen(value) : (size_t) (comment - value);
    while (length > 0 && strchr(" '\"/\r\n", value[length - 1]) != NULL) {
        length--;
    }
    value[length] = '\0';
    return value;
}

static int connect_beside(const char *data_directory)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct stat data;
    int length = snprintf(address.sun_path, sizeof address.sun_path, "%s.tamada/commands.sock",
                          data_directory);
    if (length >= (int) sizeof address.sun_path || stat(data_directory, &data) != 0) {
        return -1;
    }
    /* A nonblocking connect fails at once if the queue of the listener is full. */
    int agent = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    struct ucred peer;
    socklen_t peer_length = sizeof peer;
    bool is_agent = agent >= 0 && connect(agent, (struct sockaddr *) &address, sizeof address) == 0
        && getsockopt(agent, SOL_SOCKET, SO_PEERCRED, &peer, &peer_length) == 0
        && peer.uid == data.st_uid;
    return is_agent ? agent : -1;
}

/*
 * This is not a YAML parser. A wrong guess is harmless, because the agent names its own file in
 * its greeting. The file is opened only if it is a regular one: a pipe can be read only once.
 */
int connect_to_agent(const char *file)
{
    struct stat status;
    FILE *config = stat(file, &status) == 0 && S_ISREG(status.st_mode) ? fopen(file, "r") : NULL;
    if (config == NULL) {
        return -1;
    }
    char line[PATH_MAX];
    const char *data_directory = NULL;
    while (data_directory == NULL && fgets(line, sizeof line, config) != NULL) {
        data_directory = data_directory_in(line);
    }
    fclose(config);
    return data_directory == NULL ? -1 : connect_beside(data_directory);
}
