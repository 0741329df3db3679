package io.tamada.cli.haproxy;

import io.tamada.dcs.DnsRecords;
import io.tamada.haproxy.ProxyMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.naming.NamingException;

/// Determines how host names must be written so that a running HAProxy can resolve them again.
/// HAProxy queries the name servers with the name as written, and uses `/etc/hosts` and search
/// domains only at startup. If the name servers deny a name for long, HAProxy disables that server
/// even if it is healthy.
record RepeatedLookup(NameResolution machine, Consumer<String> warnings) {

    /// @param members the members, names qualified where only a search domain makes them known
    /// @param hosts those of their hosts that HAProxy can look up again
    record QualifiedNames(List<ProxyMember> members, Set<String> hosts) {}

    /// The name resolution of this machine.
    interface NameResolution {

        /// Whether the name servers have an address for the name as it is written.
        ///
        /// @throws NamingException when they cannot be asked.
        boolean servedByDns(String name) throws NamingException;

        /// Whether the name has an address in any way.
        boolean known(String name);

        List<String> searchDomains();
    }

    QualifiedNames of(List<ProxyMember> members) {
        List<ProxyMember> written = new ArrayList<>();
        Set<String> hosts = new HashSet<>();
        for (ProxyMember member : members) {
            ProxyMember named = member.hasLiteralAddress() ? member : qualified(member);
            written.add(named);
            if (!named.hasLiteralAddress() && !onlyHere(named)) {
                hosts.add(named.host());
            }
        }
        return new QualifiedNames(written, hosts);
    }

    private ProxyMember qualified(ProxyMember member) {
        try {
            if (!machine.servedByDns(member.host())) {
                for (String domain : machine.searchDomains()) {
                    String full = member.host() + "." + domain;
                    if (machine.servedByDns(full)) {
                        return member.at(full);
                    }
                }
            }
        } catch (NamingException unreachable) {
            // No name server has denied the name, so it is kept.
        }
        return member;
    }

    private boolean onlyHere(ProxyMember member) {
        try {
            if (machine.servedByDns(member.host()) || !machine.known(member.host())) {
                return false;
            }
        } catch (NamingException unreachable) {
            return false;
        }
        warnings.accept(
                ("member %s: the host name %s is not in DNS, but only in /etc/hosts on this"
                                        + " machine; HAProxy will")
                                .formatted(member.name(), member.host())
                        + " resolve it only once, when it starts");
        return true;
    }

    /// The local machine, which must be the one that HAProxy runs on.
    static final class ThisMachine implements NameResolution {

        @Override
        public boolean servedByDns(String name) throws NamingException {
            return !DnsRecords.of(null, name, "A").isEmpty()
                    || !DnsRecords.of(null, name, "AAAA").isEmpty();
        }

        @Override
        public boolean known(String name) {
            try {
                return InetAddress.getAllByName(name).length > 0;
            } catch (UnknownHostException unknown) {
                return false;
            }
        }

        @Override
        public List<String> searchDomains() {
            try (Stream<String> lines = Files.lines(Path.of("/etc/resolv.conf"))) {
                // The last such line takes effect.
                return lines.map(String::strip)
                        .filter(line -> line.matches("(search|domain)\\s.*"))
                        .reduce((_, last) -> last)
                        .map(line -> List.of(line.split("\\s+", -1)))
                        .map(words -> words.subList(1, words.size()))
                        .orElse(List.of());
            } catch (IOException none) {
                return List.of();
            }
        }
    }
}
