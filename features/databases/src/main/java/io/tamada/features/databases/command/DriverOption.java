package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.databases.connection.ClientDriver;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.connection.ConnectionStrings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The option that adapts the URLs to a driver.
final class DriverOption {

    private static final String NAMES =
            "libpq, psycopg, jdbc, node-postgres, asyncpg, pgx or pgxpool";

    @Option(
            names = "--for",
            paramLabel = "DRIVER",
            converter = DriverConverter.class,
            description =
                    "Driver that is to connect: "
                            + NAMES
                            + ". A driver that needs more than a URL gets code from tamada db url. Default: the URLs are not adapted.")
    private @Nullable ClientDriver driver;

    static final class DriverConverter implements CommandLine.ITypeConverter<ClientDriver> {
        @Override
        public ClientDriver convert(String text) {
            ClientDriver named = ClientDriver.named(text);
            if (named == null) {
                throw new CommandLine.TypeConversionException(
                        "found '%.40s', expected %s".formatted(text, NAMES));
            }
            return named;
        }
    }

    @Nullable ClientDriver chosen() {
        return driver;
    }

    /// Returns the document with the URLs for the driver. A direct URL for which the driver would
    /// need code stays as it is, because it is mostly used by other programs.
    ConnectionDocument applyTo(ConnectionDocument document) throws CommandException {
        if (driver == null) {
            return document;
        }
        Map<String, String> variables = new LinkedHashMap<>(document.variables());
        List<String> notes = new ArrayList<>();
        for (String name : document.jdbcUrls().keySet()) {
            String url = driver.url(document, name);
            if (url != null) {
                variables.put(name, url);
                notes.addAll(driver.notes(document, name));
            } else if (document.reserves(name)) {
                throw CommandException.usage(
                        "--for: found %1$s, which needs more than a URL in this cluster, expected another driver. To get the code, run tamada db url DATABASE --for %1$s."
                                .formatted(driver.label()));
            }
        }
        return new ConnectionDocument(
                        variables,
                        document.jdbcUrls(),
                        document.drivers(),
                        document.caCertificate(),
                        document.notes().stream()
                                .filter(note -> !note.contains(ConnectionStrings.DRIVER_ADVICE))
                                .toList())
                .noting(notes);
    }
}
