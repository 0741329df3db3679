package io.tamada.features.databases.model;

import io.tamada.rest.api.ProblemException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Chooses the prefix of an attachment, so that no variable of an application is ever replaced.
public final class AttachmentRules {

    private static final int MAX_GENERATED_STEM = 36;

    private AttachmentRules() {}

    /// Returns the prefix. If the application has the requested attachment already, this is the
    /// prefix of that attachment.
    ///
    /// @throws ProblemException if the requested prefix is in use.
    public static String prefix(
            List<Attachment> all, String cluster, String database, AttachmentRequest request) {
        String application = request.application();
        String wanted = request.prefix() == null ? null : NameRule.prefix(request.prefix());
        Map<String, String> databaseOfVariable = new HashMap<>();
        for (Attachment attached : all) {
            if (!attached.application().equals(application)) {
                continue;
            }
            if (attached.cluster().equals(cluster)
                    && attached.database().equals(database)
                    && attached.readOnly() != request.wantsWriter()
                    && (wanted == null || wanted.equals(attached.prefix()))) {
                return attached.prefix();
            }
            String origin =
                    attached.database()
                            + (attached.cluster().equals(cluster)
                                    ? ""
                                    : " in the cluster " + attached.cluster());
            ConnectionVariable.names(attached.prefix())
                    .forEach(name -> databaseOfVariable.put(name, origin));
        }
        if (wanted == null) {
            return generated(database, databaseOfVariable.keySet());
        }
        for (String name : ConnectionVariable.names(wanted)) {
            if (databaseOfVariable.containsKey(name)) {
                throw new ProblemException(
                        409,
                        "prefix_in_use",
                        "The application %s has the variable %s already, from the database %s. Choose another prefix, or detach that database first."
                                .formatted(application, name, databaseOfVariable.get(name)));
            }
        }
        return wanted;
    }

    private static String generated(String database, Set<String> taken) {
        String stem =
                Credential.DEFAULT_PREFIX
                        + "_"
                        + database.toUpperCase(Locale.ROOT).replace('-', '_');
        stem = stem.substring(0, Math.min(stem.length(), MAX_GENERATED_STEM));
        String prefix = Credential.DEFAULT_PREFIX;
        for (int number = 1;
                !Collections.disjoint(taken, ConnectionVariable.names(prefix));
                number++) {
            prefix = number == 1 ? stem : stem + "_" + number;
        }
        return prefix;
    }
}
