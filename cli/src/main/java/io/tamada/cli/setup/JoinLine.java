package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.ShellWord;
import io.tamada.config.AgentSettings;
import io.tamada.config.Etcd3Settings;
import io.tamada.config.NewCluster;
import io.tamada.config.NodePoolerSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.config.TamadaSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import io.tamada.node.LastKnownConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command that adds another machine to the cluster of a node.
///
/// @param showsPasswords whether passwords that are not derived from the secret are part of the
///     line. Otherwise `setup` prompts for them on the new machine.
record JoinLine(AgentSettings settings, NodeService service, boolean showsPasswords) {

    private static final String DEFAULT_NAMESPACE = "service";

    String text() {
        List<String> words = new ArrayList<>();
        variables().forEach((name, value) -> words.add(name + "=" + ShellWord.of(value)));
        words.add(command());
        return String.join(" ", words);
    }

    /// Returns the line without its variables.
    String command() {
        return NodeService.program() + " setup " + String.join(" ", options(null));
    }

    /// Returns the line for the first node of a standby region, without its variables.
    String commandForRegion(String region) {
        return NodeService.program() + " setup " + String.join(" ", options(region));
    }

    /// Whether `tamada setup` has written these settings.
    static boolean existsFor(AgentSettings settings) {
        return settings.tamada().node() != null && settings.rest().tls() != null;
    }

    /// Returns what the new machine needs in addition to the line.
    List<String> requirements() {
        List<String> requirements = new ArrayList<>();
        if (node().runsEtcd()) {
            return requirements;
        }
        Etcd3Settings etcd = settings.etcd3();
        String files =
                Stream.of(etcd.cacert(), etcd.cert(), etcd.key())
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining(", "));
        if (!files.isEmpty()) {
            requirements.add("The new machine needs these files to connect to etcd: " + files);
        }
        if (etcd.password() != null && !showsPasswords) {
            requirements.add("Set PATRONI_ETCD3_PASSWORD on the new machine first.");
        }
        return requirements;
    }

    private TamadaSettings.Node node() {
        return Objects.requireNonNull(settings.tamada().node());
    }

    private Secret secret() {
        return RotatedSecret.inEffect(settings, node());
    }

    private boolean isTakenOver() {
        return ClusterAccount.SUPERUSER
                .user(settings)
                .equals(ClusterAccount.SUPERUSER.defaultUser(true));
    }

    /// Returns null if the new node derives the password from the secret.
    private @Nullable Secret chosenPassword(ClusterAccount account) {
        Secret password = account.password(settings);
        return account.derivedPassword(secret()).equals(password) ? null : password;
    }

    /// Secrets are passed as variables, because other users can see the arguments of a process.
    Map<String, String> variables() {
        Map<String, String> variables = new LinkedHashMap<>();
        assign(variables, SetupOptions.SECRET_VARIABLE, secret().reveal());
        for (ClusterAccount account : ClusterAccount.values()) {
            if (!account.user(settings).equals(account.defaultUser(isTakenOver()))) {
                assign(variables, account.userVariable(), account.user(settings));
            }
            assign(variables, account.passwordVariable(), shown(chosenPassword(account)));
        }
        if (!settings.namespace().equals(DEFAULT_NAMESPACE)) {
            assign(variables, "PATRONI_NAMESPACE", "/" + settings.namespace());
        }
        if (!node().runsEtcd()) {
            Etcd3Settings etcd = settings.etcd3();
            if (etcd.protocol() == Etcd3Settings.UrlScheme.HTTPS) {
                assign(variables, "PATRONI_ETCD3_PROTOCOL", "https");
            }
            assign(variables, "PATRONI_ETCD3_CACERT", etcd.cacert());
            assign(variables, "PATRONI_ETCD3_CERT", etcd.cert());
            assign(variables, "PATRONI_ETCD3_KEY", etcd.key());
            assign(variables, "PATRONI_ETCD3_USERNAME", etcd.username());
            assign(variables, "PATRONI_ETCD3_PASSWORD", shown(etcd.password()));
            assign(variables, "PATRONI_ETCD3_SRV", etcd.search().domain());
        }
        return variables;
    }

    private @Nullable String shown(@Nullable Secret password) {
        return showsPasswords && password != null ? password.reveal() : null;
    }

    private static void assign(
            Map<String, String> variables, String variable, @Nullable String value) {
        if (value != null) {
            variables.put(variable, value);
        }
    }

    /// @param region null for a node of this cluster.
    private List<String> options(@Nullable String region) {
        List<String> words = new ArrayList<>();
        HostPort api = settings.rest().connectAddress();
        words.add("--cluster " + ShellWord.of(settings.scope()));
        words.add(
                (region == null ? "--join " : "--region " + region + " --standby-of ")
                        + ShellWord.of(api.host()));
        if (region == null && !node().runsEtcd()) {
            List<String> hosts = settings.etcd3().hosts().stream().map(HostPort::toString).toList();
            words.add("--etcd " + ShellWord.of(String.join(",", hosts)));
        }
        int port = settings.postgresql().connectAddress().port();
        unusual(words, "--port", port, SetupOptions.DEFAULT_PORT);
        unusual(words, "--api-port", api.port(), SetupOptions.DEFAULT_API_PORT);
        unusual(words, "--etcd-port", node().etcdClientPort(), SetupOptions.DEFAULT_ETCD_PORT);
        unusual(
                words,
                "--pooler-port",
                settings.tamada().pooler().port(),
                NodePoolerSettings.DEFAULT_PORT);
        ClusterConfig config = LastKnownConfig.of(settings);
        // A standby region gets these settings with the rest of the dynamic configuration.
        if (region == null && !config.json().equals("{}")) {
            int ttl = Math.clamp(config.ttl().toSeconds(), NewCluster.MIN_TTL, NewCluster.MAX_TTL);
            unusual(words, "--ttl", ttl, NewCluster.DEFAULT_TTL);
        }
        NewCluster.SyncPreset synchronous = NewCluster.SyncPreset.of(config.synchronous());
        if (region == null && synchronous != NewCluster.SyncPreset.OFF) {
            words.add("--synchronous " + synchronous.label());
            if (config.fastFailover()) {
                words.add("--fast-failover");
            }
        }
        if (isTakenOver()) {
            words.add("--taken-over");
        }
        if (!service.isDefault()) {
            words.add("--output " + ShellWord.of(service.file()));
        }
        for (ClusterAccount account : ClusterAccount.values()) {
            if (!showsPasswords && chosenPassword(account) != null) {
                words.add(account.option);
            }
        }
        return words;
    }

    private static void unusual(List<String> words, String option, int value, int usual) {
        if (value != usual) {
            words.add(option + " " + value);
        }
    }
}
