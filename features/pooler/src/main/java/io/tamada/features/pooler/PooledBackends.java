package io.tamada.features.pooler;

import io.tamada.postgres.pooler.LongTransactions.Transaction;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Distinguishes pooled sessions from direct ones before a planned stop. PostgreSQL cannot tell
/// them apart, so each member reports the backend processes that its poolers are using.
final class PooledBackends {

    private static final Logger LOG = LoggerFactory.getLogger(PooledBackends.class);

    private static final String FIELD = "backend_pids";

    /// A refusal names at most this many transactions.
    private static final int NAMED = 3;

    private PooledBackends() {}

    /// This member's answer to the `check` step.
    ///
    /// @param server the member whose server is to be stopped.
    static ObjectNode report(NodePoolers poolers, String server) {
        ObjectNode answer = JsonBody.empty();
        ArrayNode pids = answer.putArray(FIELD);
        for (PgBouncer bouncer : poolers.pointingAt(server)) {
            try {
                for (Map<String, String> connection : bouncer.show("SERVERS")) {
                    if ("active".equals(connection.get("state"))) {
                        pids.add(connection.get("remote_pid"));
                    }
                }
            } catch (IOException failure) {
                LOG.debug("Cannot list the server connections of a pooler", failure);
            }
        }
        return answer;
    }

    /// Describes the oldest of the transactions that go through a pooler. An older agent reports no
    /// processes; a long transaction through its poolers is noticed when they fail to drain.
    static List<String> among(List<Transaction> transactions, Collection<JsonNode> reports) {
        Set<Long> pooled = new HashSet<>();
        reports.forEach(report -> report.path(FIELD).forEach(pid -> pooled.add(pid.asLong(0))));
        return transactions.stream()
                .filter(transaction -> pooled.contains(transaction.pid()))
                .limit(NAMED)
                .map(Transaction::description)
                .toList();
    }
}
