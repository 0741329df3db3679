package io.tamada.features.clusters.lifecycle;

import io.tamada.features.clusters.host.NodeAccess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// Replaces the logins of the databases that `tamada db` manages in a new fork.
final class ForkLogins {

    private static final String DATABASES = "/v1/databases";

    private ForkLogins() {}

    /// Detaches all applications, and gives each database new passwords. The call can be repeated.
    static void replace(NodeAccess fork) throws IOException {
        for (JsonNode database : fork.get(DATABASES).path("databases")) {
            String state = database.path("state").asString("");
            if (state.equals("unmanaged")) {
                continue;
            }
            String path = DATABASES + "/" + database.path("name").asString("");
            List<String> applications =
                    fork.get(path)
                            .path("logins")
                            .valueStream()
                            .filter(it -> it.has("application"))
                            .map(it -> it.path("application").asString(""))
                            .distinct()
                            .toList();
            for (String application : applications) {
                fork.send("DELETE", path + "/attachments/" + application, null);
            }
            // Nobody can connect to a database in any other state.
            if (state.equals("ready")) {
                fork.send("POST", path + "/rotate", Map.of("force", true, "grace", "0s"));
            }
        }
    }
}
