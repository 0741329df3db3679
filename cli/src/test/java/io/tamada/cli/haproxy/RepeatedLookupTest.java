package io.tamada.cli.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.haproxy.ProxyMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.naming.CommunicationException;
import javax.naming.NamingException;
import org.junit.jupiter.api.Test;

final class RepeatedLookupTest {

    /// @param dns what the name servers know, where they can be reached
    private record Machine(Set<String> dns, Set<String> hosts, boolean reachable)
            implements RepeatedLookup.NameResolution {

        @Override
        public boolean servedByDns(String name) throws NamingException {
            if (!reachable) {
                throw new CommunicationException("no answer");
            }
            return dns.contains(name);
        }

        @Override
        public boolean known(String name) {
            return hosts.contains(name) || dns.contains(name) || dns.contains(name + ".db.example");
        }

        @Override
        public List<String> searchDomains() {
            return List.of("example", "db.example");
        }
    }

    private final List<String> warnings = new ArrayList<>();

    private RepeatedLookup.QualifiedNames names(Machine machine, String... hosts) {
        List<ProxyMember> members = new ArrayList<>();
        for (String host : hosts) {
            members.add(new ProxyMember("m" + members.size(), host, 5432, 8008));
        }
        return new RepeatedLookup(machine, warnings::add).of(members);
    }

    @Test
    void onlyNamesThatTheNameServersKnowAreLookedUpAgain() {
        var machine = new Machine(Set.of("pg1.example"), Set.of("pg2"), true);

        var names = names(machine, "pg1.example", "pg2", "10.0.0.3");

        assertThat(names.hosts()).containsExactly("pg1.example");
        assertThat(warnings).hasSize(1);
        assertThat(warnings.getFirst()).contains("member m1", "pg2", "/etc/hosts");
    }

    @Test
    void aNameOfASearchDomainIsWrittenInFull() {
        var names = names(new Machine(Set.of("pg1.db.example"), Set.of(), true), "pg1");

        assertThat(names.members().getFirst().host()).isEqualTo("pg1.db.example");
        assertThat(names.hosts()).containsExactly("pg1.db.example");
        assertThat(warnings).isEmpty();
    }

    @Test
    void aNameThatNobodyKnowsYetOrNobodyCanBeAskedForIsLookedUpAgain() {
        assertThat(names(new Machine(Set.of(), Set.of(), true), "later").hosts())
                .containsExactly("later");
        assertThat(names(new Machine(Set.of(), Set.of("pg1"), false), "pg1").hosts())
                .containsExactly("pg1");
        assertThat(warnings).isEmpty();
    }
}
