package io.tamada.features.api;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.DcsSettings;
import java.util.ServiceLoader;
import java.util.Set;

/// Reads the cluster's events from etcd for a built-in command.
public interface RecordedEvents {

    static RecordedEvents installed() {
        return ServiceLoader.load(RecordedEvents.class).findFirst().orElseThrow();
    }

    /// Returns the sequence number of the newest event.
    long last(DcsSettings settings) throws CommandException;

    /// Returns the events after a sequence number as indented lines, with their phases.
    String describeAfter(DcsSettings settings, long seq) throws CommandException;

    /// Returns the names of the members whose state the events describe.
    Set<String> members(DcsSettings settings) throws CommandException;
}
