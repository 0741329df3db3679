package io.tamada.command;

import io.tamada.config.NewCluster.SyncPreset;
import java.util.Iterator;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads and lists the values of the option `--synchronous`.
public class SynchronousValues implements ITypeConverter<SyncPreset>, Iterable<String> {

    public static final String HELP =
            "Replication mode. off: asynchronous; a failover can lose the most recent commits. on: commits wait for one chosen standby while one is available. strict: like on, but writes block while there is no standby. quorum: like on, but any one standby can confirm a commit.";

    /// A new cluster has no standbys that `all` could count.
    public static final class NewClusterValues extends SynchronousValues {
        @Override
        Stream<SyncPreset> modes() {
            return super.modes().filter(mode -> mode != SyncPreset.ALL);
        }
    }

    Stream<SyncPreset> modes() {
        return Stream.of(SyncPreset.values());
    }

    @Override
    public Iterator<String> iterator() {
        return modes().map(SyncPreset::label).iterator();
    }

    @Override
    public SyncPreset convert(String text) {
        String hint = text.equalsIgnoreCase("all") ? "; only tamada expand accepts all" : "";
        String problem =
                "found '%.80s', expected one of %s%s"
                        .formatted(text, String.join(", ", this), hint);
        return modes().filter(mode -> mode.label().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException(problem));
    }
}
