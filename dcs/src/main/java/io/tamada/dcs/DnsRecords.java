package io.tamada.dcs;

import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/// Records of DNS that are not addresses, which Java's own resolver does not ask for.
public final class DnsRecords {

    private static final String FIRST_TRY_MILLIS = "1000";
    private static final String TRIES = "2";

    private DnsRecords() {}

    /// JNDI's provider for DNS, the only one that is named here, answers with texts and never with
    /// objects; and it takes its settings in a `Hashtable`.
    ///
    /// @param resolver `dns://host:port`; null: those of the machine.
    /// @param type such as `SRV`.
    /// @return the records as texts; none when there is no such name.
    /// @throws NamingException when no answer is to be had.
    @SuppressWarnings({"JdkObsolete", "BanJNDI", "MixedMutabilityReturnType"})
    public static List<String> of(@Nullable String resolver, String name, String type)
            throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put("com.sun.jndi.dns.timeout.initial", FIRST_TRY_MILLIS);
        environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
        if (resolver != null) {
            environment.put(Context.PROVIDER_URL, resolver);
        }
        List<String> texts = new ArrayList<>();
        InitialDirContext names = new InitialDirContext(environment);
        try {
            Attribute records = names.getAttributes(name, new String[] {type}).get(type);
            if (records != null) {
                NamingEnumeration<?> all = records.getAll();
                while (all.hasMore()) {
                    texts.add(String.valueOf(all.next()));
                }
            }
        } catch (NameNotFoundException none) {
            return List.of();
        } finally {
            names.close();
        }
        return texts;
    }
}
