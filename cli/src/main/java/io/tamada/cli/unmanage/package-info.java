/// `tamada node unmanage`, which gives a server to the service of the distribution's PostgreSQL.
@NullMarked
package io.tamada.cli.unmanage;

import org.jspecify.annotations.NullMarked;
