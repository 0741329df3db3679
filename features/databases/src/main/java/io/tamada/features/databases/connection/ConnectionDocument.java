package io.tamada.features.databases.connection;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What an application needs to connect. It contains passwords.
///
/// @param variables the environment variables.
/// @param jdbcUrls the JDBC form of each variable that is a URL, by the name of that variable.
/// @param caCertificate the CA certificates of the clusters in PEM format, if the nodes issue their
///     own certificates.
/// @param notes what the user has to do or to know, in whole sentences.
public record ConnectionDocument(
        Map<String, String> variables,
        Map<String, String> jdbcUrls,
        @Nullable String caCertificate,
        List<String> notes) {

    /// Returns the variables of both documents.
    public ConnectionDocument plus(ConnectionDocument other) {
        Map<String, String> allVariables = new LinkedHashMap<>(variables);
        allVariables.putAll(other.variables);
        Map<String, String> allUrls = new LinkedHashMap<>(jdbcUrls);
        allUrls.putAll(other.jdbcUrls);
        String certificates = caCertificate;
        if (other.caCertificate != null
                && (certificates == null || !certificates.contains(other.caCertificate))) {
            certificates = Objects.requireNonNullElse(certificates, "") + other.caCertificate;
        }
        return new ConnectionDocument(allVariables, allUrls, certificates, notes)
                .noting(other.notes);
    }

    public ConnectionDocument noting(List<String> more) {
        return new ConnectionDocument(
                variables,
                jdbcUrls,
                caCertificate,
                Stream.concat(notes.stream(), more.stream()).distinct().toList());
    }

    @Override
    public String toString() {
        return "ConnectionDocument" + variables.keySet();
    }
}
