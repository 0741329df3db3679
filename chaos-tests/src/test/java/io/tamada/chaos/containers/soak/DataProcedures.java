package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// The manual's procedures for backups, credentials, imports and major upgrades.
final class DataProcedures {

    private static final String CHECKSUM = "SELECT count(*), sum(hashtext(note)) FROM item";

    private final SoakLab lab;
    private final SoakOperator operator;
    private final SoakApplication application;
    private int imports;

    DataProcedures(SoakLab lab, SoakOperator operator, SoakApplication application) {
        this.lab = lab;
        this.operator = operator;
        this.application = application;
    }

    void backUp() {
        operator.run("tamada backup create" + (operator.random().nextBoolean() ? " --full" : ""));
        operator.run("tamada backup verify");
    }

    /// An instant that lies between two readings of the monotonic clock.
    private record RecoveryMark(String time, long before, long after) {}

    private RecoveryMark mark() {
        long before = System.nanoTime();
        String time = application.sql("SELECT clock_timestamp()");
        var mark = new RecoveryMark(time, before, System.nanoTime());
        application.awaitCommit();
        return mark;
    }

    private void assertRestored(Set<String> rows, RecoveryMark mark, long until) {
        assertThat(application.expectedRows(mark.before).stream().filter(it -> !rows.contains(it)))
                .as("the rows from before the target that are missing")
                .isEmpty();
        assertThat(application.commits())
                .filteredOn(it -> it.sent() > mark.after && it.acknowledged() < until)
                .as("the rows from after the target")
                .isNotEmpty()
                .noneMatch(it -> rows.contains(it.key()));
    }

    void restoreToDirectory() {
        RecoveryMark mark = mark();
        SoakMachine desk = operator.anyNode();
        String restore = "tamada restore --to-dir /var/tmp/rescue ";
        String command = restore + "--read-only --at '%s'".formatted(mark.time);
        String read = "psql -XAt -h /var/tmp/rescue/data -U postgres -c 'TABLE sale' shop";
        operator.run(desk, command, () -> false);
        if (!desk.look(read).succeeded()) {
            // The machine was rebooted after the command.
            desk.run(command);
        }
        assertRestored(
                desk.look(read).output().lines().collect(Collectors.toSet()), mark, Long.MAX_VALUE);
        desk.run(restore + "--remove");
    }

    void restoreInPlace() {
        RecoveryMark mark = mark();
        long started = System.nanoTime();
        operator.run(
                "tamada restore --in-place --confirm main --at '%s'".formatted(mark.time),
                succeeds("restore.*"));
        application.allowLossSince(mark.before);
        application.awaitCommit();
        assertRestored(application.storedRows(), mark, started);
    }

    /// Returns a test of whether a new operation of a kind has succeeded.
    private BooleanSupplier succeeds(String kind) {
        Set<String> earlier = new HashSet<>(idsOfSucceeded(kind));
        return () -> !earlier.containsAll(idsOfSucceeded(kind));
    }

    private List<String> idsOfSucceeded(String kind) {
        return operator.operations().stream()
                .filter(it -> it.path("kind").asString("").matches(kind))
                .filter(it -> it.path("state").asString("").equals("succeeded"))
                .map(it -> it.path("id").asString(""))
                .toList();
    }

    void rotateClusterPassword() {
        List<String> accounts = List.of("replication", "superuser", "api");
        operator.run("tamada rotate " + accounts.get(operator.random().nextInt(accounts.size())));
    }

    void rotateDatabasePassword() {
        operator.run("tamada db rotate shop --skip-grace-period --yes");
        application.configure(operator.anyNode());
        operator.run("tamada db rotate shop --finish --yes");
    }

    void rotateSecret() {
        operator.run("tamada rotate secret --yes", succeeds("rotate-secret"));
        distributeCertificates();
        operator.run("tamada rotate secret --finish --yes", succeeds("rotate-secret"));
        distributeCertificates();
    }

    private void distributeCertificates() {
        lab.nodes.forEach(it -> it.run("tamada access ca-certificate --publish"));
        application.configure(operator.anyNode());
    }

    void importDatabase() {
        String name = "imported" + ++imports;
        String source = "postgresql://%1$s:%1$s@%2$s/%1$s".formatted(name, lab.client.address);
        String onSource = "psql -XAtq -v ON_ERROR_STOP=1 " + source;
        lab.client.sql("CREATE ROLE %1$s LOGIN REPLICATION PASSWORD '%1$s'".formatted(name));
        lab.client.sql("CREATE DATABASE %1$s OWNER %1$s".formatted(name));
        lab.client.sql("GRANT pg_signal_backend TO " + name);
        String fill =
                " -c 'INSERT INTO item (note) SELECT random() FROM generate_series(1, 50000)'";
        lab.client.run(
                onSource + " -c 'CREATE TABLE item (id serial PRIMARY KEY, note text)'" + fill);

        String command = "URL=%s tamada db import %s --from-env URL --yes".formatted(source, name);
        if (operator.random().nextBoolean()) {
            operator.run(command + " --method dump", () -> importReaches(name, "finished"));
        } else {
            operator.run(command, () -> importReaches(name, "in_step"));
            lab.client.run(onSource + fill);
            operator.run(
                    "tamada db import finish --yes " + name, () -> importReaches(name, "finished"));
        }
        assertThat(
                        operator.anyNode()
                                .run("tamada db psql %s -- -XAtc '%s'".formatted(name, CHECKSUM)))
                .endsWith(lab.client.run("%s -c '%s'".formatted(onSource, CHECKSUM)));

        operator.run(
                "tamada db drop %1$s --now --confirm %1$s".formatted(name),
                () -> !operator.anyNode().run("tamada db list").contains(name));
        assertThat(lab.client.sql("TABLE pg_replication_slots").output())
                .as("the slots that the import has left in the source")
                .isEmpty();
        lab.client.sql("DROP DATABASE " + name);
    }

    /// Waits until an import has ended or waits for the operator.
    private boolean importReaches(String name, String wanted) {
        String status = "tamada db import status " + name;
        String state =
                Await.value(
                        "the import of " + name,
                        Duration.ofMinutes(8),
                        () -> {
                            List<String> states =
                                    SoakOperator.json(operator.anyNode(), status)
                                            .findValuesAsString("state");
                            String found = states.isEmpty() ? "" : states.getLast();
                            return found.matches("|in_step|finished|failed|cancelled")
                                    ? new Await.Seen.Yes<>(found)
                                    : new Await.Seen.NotYet<>(
                                            operator.anyNode().look(status).output());
                        });
        return state.equals(wanted);
    }

    boolean isUpgraded() {
        return application.sql("SHOW server_version").startsWith(SoakLab.NEXT_MAJOR + ".");
    }

    /// An upgrade that is rolled back can be repeated later.
    void upgrade(boolean rollsBack) {
        long started = System.nanoTime();
        operator.run("tamada upgrade run --yes --to " + SoakLab.NEXT_MAJOR, this::isUpgraded);
        operator.recover(false);
        assertThat(isUpgraded()).isTrue();
        application.assertInvariants();
        if (rollsBack) {
            operator.run("tamada upgrade rollback --confirm main", () -> !isUpgraded());
            application.allowLossSince(started);
            operator.recover(false);
            assertThat(isUpgraded()).isFalse();
        }
        operator.run("tamada upgrade confirm --confirm main", succeeds("upgrade-confirm"));
    }
}
