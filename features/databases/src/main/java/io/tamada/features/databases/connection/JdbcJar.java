package io.tamada.features.databases.connection;

import java.net.URI;
import java.nio.file.Path;

/// Describes the jar with which the JDBC driver notices a failed machine.
///
/// The jar makes itself the driver's default socket factory. The URL does not name the factory,
/// because the driver would then refuse to connect in every application that lacks the jar.
final class JdbcJar {

    /// The driver ignores a parameter that it does not know.
    static final String PATIENT =
            "&deadHostTimeout=" + LibpqUrl.timeoutMillis(/* isPatient= */ true) / 1000;

    private JdbcJar() {}

    static String note() {
        return "Add %s to the application's class path, next to the driver. The driver then notices a machine that has lost power within seconds, and ends no long query. Without the jar, the URL works too, but a query can wait for such a machine for hours unless you append &socketTimeout=SECONDS."
                .formatted(path());
    }

    /// This class is in a jar in the directory `lib` of the installation.
    private static Path path() {
        String own = JdbcJar.class.getProtectionDomain().getCodeSource().getLocation().toString();
        return Path.of(URI.create(own)).resolveSibling("../jdbc/tamada-jdbc.jar").normalize();
    }
}
