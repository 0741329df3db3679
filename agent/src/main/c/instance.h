/*
 * Every process of one PostgreSQL instance: executable `postgres`, working directory the data
 * directory. Each of them is a process group of its own and may outlive its postmaster, so
 * nothing but /proc tells them. /proc is memory: no disk is asked.
 */
#ifndef TAMADA_INSTANCE_H
#define TAMADA_INSTANCE_H

#include <stdint.h>

/* Returns 0, or -1 with errno set. The path has to stay where it is. */
int instance_open(const char *data_directory);

/*
 * Looks once at every process and sends the signal to those of the instance.
 *
 * Returns how many there were, the dying included; zombies run no more and do not count. `fresh`
 * is increased by those that the look before did not show. Returns -1 when /proc could not be read.
 */
int instance_signal(int signal_number, uint64_t *fresh);

/*
 * Returns a descriptor that becomes readable when a file is written in the watched data directory,
 * or -1 if the kernel has refused one. A postmaster writes postmaster.pid before it listens.
 */
int instance_start_descriptor(void);

/* Discards the events that have made that descriptor readable. */
void instance_clear_starts(void);

/* The next two functions may access a disk, so call them only when no process is left. */

/* Watches the directory that has the data directory's path now. A failure is ignored. */
void instance_watch_starts(void);

/* Whether the data directory is gone. */
int instance_is_removed(void);

#endif
