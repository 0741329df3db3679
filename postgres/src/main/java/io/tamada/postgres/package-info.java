/// Manages the local PostgreSQL instance: its files, processes and status, and the tasks that run
/// on it. This package is the entry point of the module. [LinuxPostgresControl] controls the
/// instance, and the other classes serve commands that query a server or its settings without an
/// agent.
///
/// Each subpackage may depend only on those that follow it in this list: `copy` and `slot`,
/// `operation`, `server`, `config`, `files`, `hooks`, `program`, `settings`, `os`. Three rules
/// apply to all of them:
///
/// - The postmaster runs in its own session and is signalled explicitly.
/// - "Down" means that no process of the instance is left.
/// - The agent stores its records next to the data directory and never inside it, because base
///   backups and rewinds copy the directory's contents.
@NullMarked
package io.tamada.postgres;

import org.jspecify.annotations.NullMarked;
