/// This package lets a feature run SQL without depending on JDBC or on the driver.
@NullMarked
package io.tamada.postgres.sql;

import org.jspecify.annotations.NullMarked;
