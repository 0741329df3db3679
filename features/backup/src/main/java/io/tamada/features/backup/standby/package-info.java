/// This package lets a backup read its files from a standby.
///
/// The leader still runs the backup, so the repository has only one writer. For the duration of a
/// backup, the standby runs pgBackRest's TLS server, which reads, checks and compresses the files.
/// Each side creates a key for that one backup, and trusts only the certificate of the other side.
@NullMarked
package io.tamada.features.backup.standby;

import org.jspecify.annotations.NullMarked;
