/// A socket factory with which the PostgreSQL JDBC driver notices a machine that has failed. It
/// runs in applications, so it needs only Java 11 and no library.
@NullMarked
package io.tamada.jdbc;

import org.jspecify.annotations.NullMarked;
