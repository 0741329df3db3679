package io.tamada.node.etcd;

import io.tamada.dcs.codec.TlsNames;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The names that a node's certificate holds in addition to the node's IP addresses. They are
/// stored next to the certificate, so that a renewal keeps them while DNS or etcd is unavailable.
/// Names that a certificate cannot hold are left out.
///
/// @param own from the machine's host name and the node's configuration file.
/// @param resolved the fully qualified names that DNS has for the machine, and the names of
///     the nodes whose HAProxy routes to it.
/// @param cluster from `tamada.tls_names`.
public record AdditionalNames(List<String> own, List<String> resolved, List<String> cluster) {

    private static final String FILE = "names";

    public AdditionalNames {
        own = usable(own);
        resolved = usable(resolved);
        cluster = usable(cluster);
    }

    public static List<String> usable(Collection<String> names) {
        return names.stream()
                .map(TlsNames::normalized)
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull)
                .distinct()
                .sorted()
                .toList();
    }

    List<String> all() {
        return Stream.of(own, resolved, cluster).flatMap(List::stream).toList();
    }

    /// Returns null if no names were stored yet.
    static @Nullable AdditionalNames read(Path directory) throws IOException {
        String text = DurableFiles.readOrNull(directory.resolve(FILE));
        return text == null
                ? null
                : new AdditionalNames(
                        values(text, "own "), values(text, "resolved "), values(text, "cluster "));
    }

    private static List<String> values(String text, String prefix) {
        return text.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    void write(Path directory) throws IOException {
        StringBuilder text = new StringBuilder();
        own.forEach(name -> text.append("own ").append(name).append('\n'));
        resolved.forEach(name -> text.append("resolved ").append(name).append('\n'));
        cluster.forEach(name -> text.append("cluster ").append(name).append('\n'));
        boolean _ = DurableFiles.replace(directory.resolve(FILE), text.toString());
    }
}
