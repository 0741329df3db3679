/* Finds the configuration file of a command, and the agent that runs with that file. */
#ifndef TAMADA_LOCATE_H
#define TAMADA_LOCATE_H

#include <limits.h>
#include <stdbool.h>

bool is_config_option(const char *word);

/* Returns the value of the first option -c, or NULL. */
const char *given_config_file(char **words);

/* Writes the absolute path of the file that DcsOptions.place() would select. */
bool find_config_file(const char *given, char file[PATH_MAX]);

/* Returns a nonblocking connection to the command socket, or -1. */
int connect_to_agent(const char *file);

#endif
