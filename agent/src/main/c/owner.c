#define _GNU_SOURCE
#include "owner.h"

#include <errno.h>
#include <ftw.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#define DESCRIPTORS 32
#define EXIT_CONFIGURATION 2

static const struct passwd *owner;

static void fail(const char *what, const char *why)
{
    fprintf(stderr, "tamada-init: %s: %s\n", what, why);
    exit(EXIT_CONFIGURATION);
}

/* Links are changed, never followed: one may lead out of the volume. */
static int take(const char *path, const struct stat *facts, int type, struct FTW *place)
{
    (void) type;
    (void) place;
    if (facts->st_uid == owner->pw_uid && facts->st_gid == owner->pw_gid) {
        return 0;
    }
    return lchown(path, owner->pw_uid, owner->pw_gid);
}

/*
 * The directory itself comes last, so that its owner proves that all below it was done, and a
 * restart need not look at every file of a large database.
 */
static void own(const char *directory)
{
    struct stat facts;
    if (mkdir(directory, 0755) != 0 && errno != EEXIST) {
        fail(directory, strerror(errno));
    }
    if (stat(directory, &facts) != 0) {
        fail(directory, strerror(errno));
    }
    if (!S_ISDIR(facts.st_mode)) {
        fail(directory, "expected a directory");
    }
    if (facts.st_uid != owner->pw_uid
        && nftw(directory, take, DESCRIPTORS, FTW_PHYS | FTW_DEPTH) != 0) {
        fail(directory, strerror(errno));
    }
}

void owner_become(char *const *directories, int count)
{
    owner = getpwnam(OWNER);
    if (owner == NULL) {
        fail(OWNER, "no such user; install the PostgreSQL package, which creates it");
    }
    for (int i = 0; i < count; i++) {
        own(directories[i]);
    }
    if (initgroups(owner->pw_name, owner->pw_gid) != 0 || setgid(owner->pw_gid) != 0
        || setuid(owner->pw_uid) != 0 || setuid(0) == 0) {
        fail(OWNER, "cannot switch to this user");
    }
    /* Changing the user closes /proc/self to the new one. */
    prctl(PR_SET_DUMPABLE, 1);
    if (setenv("HOME", owner->pw_dir, 1) != 0 || setenv("USER", owner->pw_name, 1) != 0
        || setenv("LOGNAME", owner->pw_name, 1) != 0) {
        fail(OWNER, strerror(errno));
    }
}
