package io.tamada.features.databases.command;

import io.tamada.command.ReadableUnits;
import io.tamada.command.TextTable;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseDetails.LoginDetails;
import io.tamada.features.databases.report.DatabaseSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes databases for people.
final class DatabaseText {

    private DatabaseText() {}

    static String list(List<DatabaseSummary> databases) {
        if (databases.isEmpty()) {
            return "The cluster has no databases for applications. To create one: tamada db create NAME\n";
        }
        boolean hasSeveralClusters =
                databases.stream().map(DatabaseSummary::cluster).distinct().count() > 1
                        || databases.stream().anyMatch(DatabaseSummary::dedicated);
        List<String> headings =
                new ArrayList<>(
                        List.of(
                                "Database",
                                "Owner",
                                "State",
                                "Size",
                                "Connections",
                                "Applications"));
        List<List<String>> rows = new ArrayList<>();
        for (DatabaseSummary it : databases) {
            List<String> row =
                    new ArrayList<>(
                            List.of(
                                    printable(it.name()),
                                    printable(it.owner()),
                                    state(it),
                                    ReadableUnits.bytes(it.sizeBytes()),
                                    Integer.toString(it.connections()),
                                    applications(it)));
            if (hasSeveralClusters) {
                row.add(1, it.cluster());
            }
            rows.add(row);
        }
        if (hasSeveralClusters) {
            headings.add(1, "Cluster");
        }
        return new TextTable("", headings, Set.of("Size", "Connections"), rows).text();
    }

    /// An application that is attached to a follower is shown with the name of that follower.
    private static String applications(DatabaseSummary database) {
        if (database.attachments().isEmpty()) {
            return String.join(", ", database.applications());
        }
        return database.attachments().stream()
                .map(it ->
                        it.application()
                                + (it.cluster().equals(database.cluster())
                                        ? ""
                                        : " (" + it.cluster() + ")"))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    static String show(DatabaseDetails details) {
        DatabaseSummary database = details.database();
        var text = new StringBuilder();
        BiConsumer<String, Object> field =
                (label, value) -> text.append("%-14s%s\n".formatted(label + ":", value));
        field.accept("Database", database.name() + (details.declared() ? " (declared)" : ""));
        if (!database.cluster().isEmpty()) {
            field.accept(
                    "Cluster",
                    database.cluster()
                            + (database.dedicated() ? " (dedicated to this database)" : ""));
        }
        field.accept("State", state(database));
        field.accept("Owner", printable(database.owner()));
        field.accept("Size", ReadableUnits.bytes(database.sizeBytes()));
        field.accept(details.adopted() ? "Adopted" : "Created", details.createdAt());
        field.accept(
                "Applications",
                database.applications().isEmpty()
                        ? "none"
                        : String.join(", ", database.applications()));
        DatabaseDetails.DropStatus drop = details.drop();
        if (drop != null && drop.state().equals(DatabaseDetails.DropStatus.AWAITING_BACKUP)) {
            field.accept(
                    "Backup",
                    Objects.requireNonNullElse(drop.problem(), "The drop waits for a backup."));
        }
        return text + "\n" + logins(details.logins());
    }

    static String logins(List<LoginDetails> logins) {
        return new TextTable(
                        "",
                        List.of("Login", "Application", "Variable", "State", "Used by"),
                        Set.of(),
                        logins.stream()
                                .map(it ->
                                        List.of(
                                                it.role(),
                                                Objects.requireNonNullElse(it.application(), ""),
                                                it.variable(),
                                                it.state().equals("previous")
                                                        ? "valid until " + it.validUntil()
                                                        : it.state(),
                                                clients(it)))
                                .toList())
                .text();
    }

    /// The commands in the advice concern only the logins that the operator has chosen, because
    /// ending the grace period of another application would lock it out.
    ///
    /// @param application null if all logins of the database were chosen.
    static String rotationAdvice(
            DatabaseDetails details, @Nullable String application, boolean isFinished) {
        String name = details.database().name();
        String variables =
                application == null
                        ? "Give the applications their new variables, from tamada db env APPLICATION or tamada db url %s.\n"
                                .formatted(name)
                        : "Give the application its new variables, from tamada db env %s.\n"
                                .formatted(application);
        boolean hasGracePeriod =
                details.logins().stream()
                        .filter(login ->
                                application == null || application.equals(login.application()))
                        .anyMatch(login -> login.state().equals("previous"));
        return (isFinished ? "" : variables)
                + (hasGracePeriod
                        ? "When every client uses them, including those that connect only now and then, run tamada db rotate %s%s --finish.\n"
                                .formatted(name, application == null ? "" : " --app " + application)
                        : "Only the current logins accept new connections. Open sessions continue until you end them with pg_terminate_backend.\n");
    }

    private static String clients(LoginDetails login) {
        return login.clients().stream()
                .map(it ->
                        "%s%s: %d on %s"
                                .formatted(
                                        it.address(),
                                        it.applicationName().isEmpty()
                                                ? ""
                                                : " (" + printable(it.applicationName()) + ")",
                                        it.sessions(),
                                        it.member()))
                .collect(Collectors.joining("\n"));
    }

    private static String state(DatabaseSummary database) {
        return database.dropAt() == null
                ? database.state()
                : "disabled, drop at " + database.dropAt();
    }

    /// A name that somebody has chosen with SQL must not control the terminal.
    private static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}
