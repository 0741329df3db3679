package io.tamada.features.api;

import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Collects what `tamada node unmanage` must know about the features of the local node.
public final class UnmanageSurvey {

    /// A backup repository.
    ///
    /// @param file the configuration file of pgBackRest, with the keys and the passphrase.
    /// @param name tells the repositories of a cluster apart in the name of a file.
    /// @param sheetCommand the command that prints the recovery sheet with its secrets.
    public record BackupAccess(Path file, String name, String sheetCommand) {}

    private final AgentSettings agent;
    private final DcsSettings store;
    private final ClusterConfig config;
    private final List<String> refusals = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final SortedSet<Integer> ports = new TreeSet<>();
    private final List<BackupAccess> backups = new ArrayList<>();
    private boolean movesAddressByCommand;

    public UnmanageSurvey(AgentSettings agent, DcsSettings store, ClusterConfig config) {
        this.agent = agent;
        this.store = store;
        this.config = config;
    }

    public AgentSettings agent() {
        return agent;
    }

    public DcsSettings store() {
        return store;
    }

    public ClusterConfig config() {
        return config;
    }

    /// @param reason whole sentences that say what is in the way, and which command removes it.
    public void refuse(String reason) {
        refusals.add(reason);
    }

    /// @param text whole sentences about something that stops working.
    public void note(String text) {
        notes.add(text);
    }

    /// Names a port of this node, other than that of PostgreSQL, that a URL may contain.
    public void addClientPort(int port) {
        ports.add(port);
    }

    public void addBackup(BackupAccess backup) {
        backups.add(backup);
    }

    /// Records that the virtual IP address needs more than an entry on a network interface.
    public void addAddressCommand() {
        movesAddressByCommand = true;
    }

    public List<String> refusals() {
        return List.copyOf(refusals);
    }

    public List<String> notes() {
        return List.copyOf(notes);
    }

    public List<Integer> clientPorts() {
        return List.copyOf(ports);
    }

    public List<BackupAccess> backups() {
        return List.copyOf(backups);
    }

    public boolean hasAddressCommand() {
        return movesAddressByCommand;
    }
}
