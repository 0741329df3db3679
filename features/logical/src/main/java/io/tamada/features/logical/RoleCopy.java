package io.tamada.features.logical;

import io.tamada.platform.process.Tool;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/// Copies the roles of a server in one transaction.

public final class RoleCopy {

    private RoleCopy() {}

    /// @param pair a database that both servers have.
    /// @param closing a statement that runs at the end of the transaction.
    public static void run(DatabasePair pair, CopyTools tools, String closing)
            throws IOException, SqlFailure, InterruptedException {
        Set<String> existing =
                Set.copyOf(
                        pair.target()
                                .column("SELECT format('CREATE ROLE %I;', rolname) FROM pg_roles"));
        Path dump = tools.file("all-roles.sql");
        Path script = tools.file("roles.sql");
        tools.run(
                "pg_dumpall",
                "--roles-only",
                "--no-password",
                "--no-sync",
                "--database=" + pair.name(),
                "--file=" + dump,
                tools.sourceConnection(pair.name()));
        // This character set preserves all bytes.
        Files.writeString(
                script,
                Arrays.stream(Files.readString(dump, StandardCharsets.ISO_8859_1).split("\n", -1))
                        .filter(line -> !existing.contains(line))
                        .collect(Collectors.joining("\n")),
                StandardCharsets.ISO_8859_1);
        try {
            tools.psql(
                    pair.name(),
                    script,
                    "--set=ON_ERROR_STOP=1",
                    "--single-transaction",
                    "--command=" + closing);
        } catch (IOException failure) {
            String rejected = DumpFailure.describe(script, Tool.lines(tools.output(), 0));
            throw rejected == null
                    ? failure
                    : new IOException("The new version rejects %s.".formatted(rejected), failure);
        }
    }
}
