package io.tamada.cli.doctor;

import io.tamada.cli.haproxy.ProxyCoverage;
import io.tamada.cli.haproxy.ProxySurvey;
import io.tamada.command.DcsOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.Diagnosis;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks that the proxies monitor every member, and that a running HAProxy routes writes to the
/// leader.
final class ProxyChecks {

    /// The backend that routes to the primary in a generated configuration.
    private static final String WRITES = "primary";

    private ProxyChecks() {}

    static void coverage(Diagnosis diagnosis, DcsSettings settings, ClusterView view)
            throws DcsOptions.CommandException {
        for (ProxyCoverage.Gap gap : ProxySurvey.gaps(settings, view)) {
            diagnosis.warn("proxy", gap.text(), ProxyCoverage.ADVICE);
        }
    }

    /// @param statistics the response of HAProxy to `show stat`.
    /// @param leader `HOST:PORT` of the leader's server, or null if there is no leader.
    static void statistics(Diagnosis diagnosis, String statistics, @Nullable String leader) {
        List<String> lines = statistics.lines().filter(line -> !line.isBlank()).toList();
        int head = 0;
        while (head < lines.size() && !lines.get(head).contains("pxname,svname")) {
            head++;
        }
        if (head == lines.size()) {
            diagnosis.fail(
                    "HAProxy",
                    "the response contains no statistics",
                    "check that the path is that of the stats socket (stats socket PATH level admin)");
            return;
        }
        Map<String, Integer> columns = new HashMap<>();
        String[] names = lines.get(head).replaceFirst("^.*?pxname", "pxname").split(",", -1);
        for (int i = 0; i < names.length; i++) {
            columns.put(names[i], i);
        }
        List<String> up = new ArrayList<>();
        for (String line : lines.subList(head + 1, lines.size())) {
            String[] fields = line.split(",", -1);
            String server = field(fields, columns.get("svname"));
            boolean counts =
                    field(fields, columns.get("pxname")).equals(WRITES)
                            && !server.equals("FRONTEND")
                            && !server.equals("BACKEND")
                            && field(fields, columns.get("status")).startsWith("UP");
            if (counts) {
                up.add(field(fields, columns.get("addr")));
            }
        }
        String wanted = leader == null ? "" : leader;
        if (up.equals(List.of(wanted))) {
            diagnosis.ok("HAProxy", "writes go to the leader, " + wanted);
        } else {
            diagnosis.fail(
                    "HAProxy",
                    "writes go to %s, but %s"
                            .formatted(
                                    up.isEmpty() ? "no server" : String.join(" and ", up),
                                    leader == null
                                            ? "the cluster has no leader"
                                            : "the leader is " + leader),
                    "compare its servers and health checks with the output of tamada config haproxy");
        }
    }

    private static String field(String[] fields, @Nullable Integer index) {
        return index == null || index >= fields.length ? "" : fields[index];
    }
}
