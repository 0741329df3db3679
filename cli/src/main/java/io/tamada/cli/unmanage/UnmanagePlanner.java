package io.tamada.cli.unmanage;

import io.tamada.cli.setup.EnvironmentFile;
import io.tamada.cli.setup.UnitSafeguards;
import io.tamada.command.DistributionServers;
import io.tamada.command.ShellWord;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.postgres.config.ParameterFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Derives the plan from the facts, and changes nothing.
final class UnmanagePlanner {

    private final UnmanageFacts facts;
    private final DistributionService service;
    private final List<FileChange> files = new ArrayList<>();
    private final List<String> helperUnits = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private UnmanagePlanner(UnmanageFacts facts) {
        this.facts = facts;
        this.service = facts.service();
    }

    static UnmanagePlan plan(UnmanageFacts facts) throws IOException {
        return new UnmanagePlanner(facts).build();
    }

    private UnmanagePlan build() throws IOException {
        changes.add(
                "Stop and disable %s.service, and keep every agent away from %s."
                        .formatted(facts.agentUnit(), facts.data()));
        if (facts.hasExternalEtcd()) {
            changes.add(
                    "Pause the cluster in etcd, so that a former member that returns is not promoted.");
        }
        notes.add(
                "There is no failover. The REST API stops, and with it the dashboard, the metrics, the alerts and every proxy that checks that API.");
        List<String> slots = slots();
        var settings = new PlainSettings(facts, slots);
        Path main = service.configDirectory().resolve("postgresql.conf");
        changes.add("Write the present settings to %s.".formatted(main));
        changes.addAll(settings.changes());
        if (facts.identity() != null) {
            changes.add(
                    "Issue a certificate with the same CA and the same names that is valid until 2100.");
        }
        keepBackups();
        files.add(
                FileChange.unitFile(
                        service.unit() + ".service.d/zz-data-directory.conf",
                        dropIn(),
                        FileChange.PUBLIC));
        keepEnvironment();
        for (Path rival : service.rivals()) {
            files.add(startFile(rival, "manual"));
            changes.add(
                    "Write manual into %s, so that this other server does not start at boot."
                            .formatted(rival));
        }
        files.addAll(settings.files());
        if (service.isDebian()) {
            files.add(startFile(DistributionServers.startFile(service.configDirectory()), "auto"));
        }
        files.addAll(settings.removals());
        // With this file, tamada setup would take the server for a member of a cluster.
        files.add(FileChange.removal(facts.data().resolve("patroni.dynamic.json")));
        changes.add(
                "Start PostgreSQL as %s.service, now and at every boot.".formatted(service.unit()));
        if (!slots.isEmpty()) {
            changes.add("Drop the replication slots %s.".formatted(String.join(", ", slots)));
        }
        notes.addAll(settings.notes());
        notes.addAll(facts.notes());
        ClientAddresses clients = facts.clients();
        List<Integer> ports = forwardPorts(clients);
        String virtualIp = keepAddress(clients);
        notes.add(
                "URLs that name %s keep working, also in a list of hosts. The URL of the server is %s"
                        .formatted(clients.server(), clients.url()));
        return new UnmanagePlan(
                facts.agentUnit(),
                service.unit(),
                main.toString(),
                files,
                slots,
                helperUnits,
                clients.localHost(),
                ports,
                virtualIp,
                facts.hasExternalEtcd(),
                service.removalCommand(),
                changes,
                notes);
    }

    private List<String> slots() {
        List<String> ours = new ArrayList<>();
        for (ManagedServer.ServerSlot slot : facts.server().slots()) {
            if (UnmanageRules.isOurs(slot, facts.memberSlots())) {
                ours.add(slot.name());
            } else if (!slot.isActive()) {
                notes.add(
                        "The slot %s is kept, and retains WAL until its consumer returns or you drop it."
                                .formatted(slot.name()));
            }
        }
        return ours;
    }

    /// The copy is outside the data directory, because it is needed when that is lost.
    private void keepBackups() throws IOException {
        for (UnmanageSurvey.BackupAccess backup : facts.backups()) {
            String text = facts.text(backup.file());
            Path copy = facts.home().resolve("%s-%s.conf".formatted(shortName(), backup.name()));
            files.add(
                    FileChange.ofOwner(
                            copy,
                            text.replaceAll("(?m)^(#|lock-path=|spool-path=).*\n", ""),
                            FileChange.PRIVATE));
            changes.add(
                    "Save the location, the keys and the passphrase of the backups in %s."
                            .formatted(copy));
            notes.add(
                    ("Backups and WAL archiving stop, and nothing expires. The existing backups stay restorable with pgBackRest and that file, so keep a copy off-site. To list them, run: sudo -u postgres pgbackrest --config=%s info"
                                    + "\n    To be able to restore them with Tamada, run first: %s")
                            .formatted(ShellWord.of(copy), backup.sheetCommand()));
        }
    }

    private String shortName() {
        return facts.cluster().replaceAll("[^\\w-]", "_");
    }

    /// The name of this file sorts last, so that no other one selects another data directory.
    private String dropIn() {
        String text = facts.mounts() + "After=network-online.target\nWants=network-online.target\n";
        if (service.isDebian()) {
            return text;
        }
        return text
                + "\n[Service]\nEnvironment=%s\nEnvironmentFile=-%s\n"
                        .formatted(
                                UnitSafeguards.quoted(Path.of("PGDATA=" + facts.data())),
                                environmentOfUnit("").path());
    }

    private FileChange environmentOfUnit(String text) {
        return FileChange.unitFile(
                service.unit() + ".service.d/environment", text, FileChange.PRIVATE);
    }

    /// An `archive_command` of the user may need variables that the agent's unit has set.
    private void keepEnvironment() throws IOException {
        SortedMap<String, String> variables = facts.server().environment();
        if (variables.isEmpty()) {
            return;
        }
        FileChange file = environmentOfUnit(EnvironmentFile.text(variables));
        if (service.isDebian()) {
            Path path = service.configDirectory().resolve("environment");
            var text = new StringBuilder(Objects.requireNonNullElse(facts.files().read(path), ""));
            variables.forEach(
                    (name, value) -> text.append('\n').append(ParameterFiles.line(name, value)));
            file = FileChange.ofOwner(path, text + "\n", FileChange.PRIVATE);
        }
        files.add(file);
        changes.add(
                "Keep the server's environment variables %s in %s."
                        .formatted(String.join(", ", variables.keySet()), file.path()));
    }

    private FileChange startFile(Path file, String mode) throws IOException {
        String comments =
                Objects.requireNonNullElse(facts.files().read(file), "")
                        .lines()
                        .filter(line -> line.startsWith("#"))
                        .map(line -> line + "\n")
                        .collect(Collectors.joining());
        return FileChange.ofOwner(file, comments + mode + "\n", FileChange.PUBLIC);
    }

    private List<Integer> forwardPorts(ClientAddresses clients) {
        if (clients.ports().isEmpty()) {
            return List.of();
        }
        String ports =
                clients.ports().stream().map(String::valueOf).collect(Collectors.joining(", "));
        String obstacle = clients.whyNotForwarded(facts.server().rules());
        if (obstacle != null) {
            notes.add(
                    "URLs with the ports %s STOP WORKING, because %s. Change them first to %s"
                            .formatted(ports, obstacle, clients.url()));
            return List.of();
        }
        String name = "postgresql-ports-" + shortName();
        int connections = Integer.parseInt(facts.server().setting("max_connections"));
        files.add(
                FileChange.unitFile(
                        name + ".service",
                        clients.forwardingUnit(service.unit(), connections),
                        FileChange.PUBLIC));
        files.add(
                FileChange.unitFile(
                        name + ".socket", clients.socketUnit(service.unit()), FileChange.PUBLIC));
        helperUnits.add(name + ".socket");
        changes.add("Forward the ports %s to PostgreSQL with %s.socket.".formatted(ports, name));
        notes.add(
                "URLs with the ports %s keep working. PostgreSQL treats their clients as local ones, so these ports accept writes, superusers, and connections without TLS if pg_hba.conf allows those from this machine."
                        .formatted(ports));
        return clients.ports();
    }

    private @Nullable String keepAddress(ClientAddresses clients) {
        String address = clients.virtualIp();
        if (address == null) {
            return null;
        }
        String obstacle = clients.whyNotKept();
        if (obstacle != null) {
            notes.add(
                    "URLs with the virtual IP address %s STOP WORKING, because %s. Change them first to %s"
                            .formatted(address, obstacle, clients.url()));
            return null;
        }
        String name = "postgresql-address-%s.service".formatted(shortName());
        files.add(
                FileChange.unitFile(name, clients.addressUnit(service.unit()), FileChange.PUBLIC));
        helperUnits.add(name);
        changes.add(
                "Keep the address %s on %s with %s.".formatted(address, clients.device(), name));
        notes.add(
                "The virtual IP address %s stays on this machine, and no longer moves."
                        .formatted(address));
        return address;
    }
}
