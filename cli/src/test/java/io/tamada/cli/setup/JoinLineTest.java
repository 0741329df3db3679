package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.cli.CommandLines;
import io.tamada.command.ClusterAccount;
import io.tamada.config.AgentSettings;
import io.tamada.config.Secret;
import io.tamada.core.net.HostPort;
import io.tamada.platform.process.ShortCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

/// Passes a join line through a real shell and the real parser, as pasting it does.
@Tag("slow")
class JoinLineTest {

    @TempDir Path root;

    private record Node(AgentSettings settings, NodeService service) {}

    private Node setUp(Map<String, String> environment, List<String> arguments) throws Exception {
        CommandSpec setup =
                CommandLines.all()
                        .parseArgs(arguments.toArray(String[]::new))
                        .subcommand()
                        .commandSpec();
        var options =
                (SetupOptions)
                        setup.mixins().values().stream()
                                .map(CommandSpec::userObject)
                                .filter(SetupOptions.class::isInstance)
                                .findFirst()
                                .orElseThrow();
        Path output = setup.findOption("--output").getValue();
        NodePlan plan = new SetupPrompts(options, environment, null).plan(null, false);
        NodeDraft draft = NodeDraft.of(plan, NodeConfig.of(plan, root, root), environment, root);
        return new Node(
                draft.settings(), NodeService.of(output == null ? NodeService.USUAL : output));
    }

    private Node paste(Node member, String more) throws Exception {
        String line = new JoinLine(member.settings(), member.service(), true).text();
        String script =
                "tamada() { env | grep -E '^(TAMADA_SECRET|PATRONI_)'; echo; printf '%s\\n' \"$@\"; }\n";
        String[] parts = ShortCommand.run(List.of("sh"), script + line + more).split("\n\n", 2);
        Map<String, String> environment = new HashMap<>();
        parts[0].lines().map(one -> one.split("=", 2)).forEach(p -> environment.put(p[0], p[1]));
        return setUp(environment, parts[1].lines().toList());
    }

    private static List<String> words(String line, String... more) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of(more));
        return words;
    }

    @Test
    void theNextNodeGetsTheSamePasswordsPortsAndTimes() throws Exception {
        Node first =
                setUp(
                        Map.of(),
                        words(
                                "setup --cluster shop --address fd00::1 --api-port 9000 --ttl 20"
                                        + " --pooler-port 7000 --synchronous quorum"));
        AgentSettings next = paste(first, " --address fd00::2").settings();

        assertThat(next.tamada().node()).extracting("hosts").isEqualTo(List.of("fd00::1"));
        assertThat(next.rest().connectAddress()).isEqualTo(new HostPort("fd00::2", 9000));
        assertThat(next.tamada().pooler().port()).isEqualTo(7000);
        assertThat(next.postgresql().superuser())
                .isEqualTo(first.settings().postgresql().superuser());
        assertThat(next.postgresql().replication())
                .isEqualTo(first.settings().postgresql().replication());
        assertThat(next.bootstrap().dynamic())
                .containsEntry("ttl", 20L)
                .containsEntry("synchronous_mode", "quorum");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@@home",
                "@/etc/hostname",
                "it's $HOME `id` \\ \"x\"",
                " blanks ",
                "${sys:user.name}",
                "0123",
                "null",
                "-y",
                "a=b,c",
                "%s%n",
                "\"quoted\"",
                "~",
                "#1"
            })
    void passwordsStayExactlyAsTyped(String password) throws Exception {
        Node first =
                setUp(
                        Map.of("PATRONI_SUPERUSER_PASSWORD", "the option takes precedence"),
                        words(
                                "setup --address 10.0.0.1",
                                "--superuser-password=" + password,
                                "--replication-password=" + password,
                                "--api-password=" + password));
        Node next = paste(first, " --address 10.0.0.2");

        for (ClusterAccount account : ClusterAccount.values()) {
            assertThat(account.password(first.settings())).isEqualTo(new Secret(password));
            assertThat(account.password(next.settings())).isEqualTo(new Secret(password));
        }
    }

    @Test
    void aValueThatStartsWithAnAtSignIsNotAFileOfArguments() throws Exception {
        Node node = setUp(Map.of(), words("setup --superuser-password @@home --data-dir @@data"));

        assertThat(ClusterAccount.SUPERUSER.password(node.settings()))
                .isEqualTo(new Secret("@@home"));
        assertThat(node.settings().postgresql().dataDirectory()).hasFileName("@@data");
    }

    @Test
    void aPasswordThatStartsLikeAShortOptionIsAPassword() throws Exception {
        Node node = setUp(Map.of(), words("setup --superuser-password -hx7Yq"));

        assertThat(ClusterAccount.SUPERUSER.password(node.settings()))
                .isEqualTo(new Secret("-hx7Yq"));
    }

    @Test
    void theLineOfASecondClusterNamesItsFileAndAnAppendedOptionOverridesIt() throws Exception {
        Node first = setUp(Map.of(), words("setup --address 10.0.0.1 --output", "/my nodes/b.yml"));

        assertThat(paste(first, "").service().file()).isEqualTo(Path.of("/my nodes/b.yml"));
        assertThat(paste(first, " --output /c.yml").service().file()).isEqualTo(Path.of("/c.yml"));
    }

    @Test
    void theNextNodeGetsTheSettingsOfAnExternalEtcd() throws Exception {
        Node first =
                setUp(
                        Map.of(
                                "PATRONI_NAMESPACE", "/db/",
                                "PATRONI_ETCD3_PROTOCOL", "https",
                                "PATRONI_ETCD3_USERNAME", "root",
                                "PATRONI_ETCD3_PASSWORD", "etcd's own",
                                "PATRONI_REPLICATION_USERNAME", "repl"),
                        words("setup --address 10.0.0.1 --etcd [fd00::5]:2379,b"));
        AgentSettings next = paste(first, "").settings();

        assertThat(next.etcd3()).isEqualTo(first.settings().etcd3());
        assertThat(next.namespace()).isEqualTo("db");
        assertThat(ClusterAccount.REPLICATION.user(next)).isEqualTo("repl");
        JoinLine withoutPasswords = new JoinLine(first.settings(), first.service(), false);
        assertThat(withoutPasswords.text()).doesNotContain("s own");
        assertThat(withoutPasswords.requirements().toString()).contains("PATRONI_ETCD3_PASSWORD");
    }
}
