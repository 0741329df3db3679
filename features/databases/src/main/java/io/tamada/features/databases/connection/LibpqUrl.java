package io.tamada.features.databases.connection;

import io.tamada.rest.api.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A URL that [ConnectionStrings] has composed, whose parts need no escaping.
///
/// @param beginning the scheme and the login, up to the `@`.
/// @param parameters each in the form `name=value`.
public record LibpqUrl(
        String beginning, List<String> hosts, String database, List<String> parameters) {

    private static final Pattern FORM = Pattern.compile("([^@]+@)([^/]+)/([^?]+)\\?(.*)");

    /// The kernel of a healthy machine answers keepalives however long a query takes. It sends none
    /// while data is unacknowledged, which `tcp_user_timeout` covers.
    private static final List<String> KEEPALIVES =
            List.of("keepalives_idle=1", "keepalives_interval=1", "keepalives_count=3");

    private static final int TIMEOUT_MILLIS = 2500;

    /// The timeout also ends a connection whose server does not read, as during the load of a dump,
    /// or whose virtual machine is paused.
    private static final int LONG_TIMEOUT_MILLIS = 30_000;

    static LibpqUrl parse(String url) {
        Matcher parts = FORM.matcher(url);
        if (!parts.matches()) {
            throw ProblemException.unavailable(
                    "The leader has sent a URL that this release cannot read.");
        }
        return new LibpqUrl(
                parts.group(1),
                List.of(parts.group(2).split(",", -1)),
                parts.group(3),
                List.of(parts.group(4).split("&", -1)));
    }

    /// Adds the parameters with which libpq notices a machine that has failed.
    public static String withTimeouts(String url, boolean isPatient) {
        LibpqUrl plain = parse(url).withoutTimeouts();
        List<String> all = new ArrayList<>(plain.parameters);
        all.add("tcp_user_timeout=" + timeoutMillis(isPatient));
        all.addAll(KEEPALIVES);

        return new LibpqUrl(plain.beginning, plain.hosts, plain.database, all).text();
    }

    static int timeoutMillis(boolean isPatient) {
        return isPatient ? LONG_TIMEOUT_MILLIS : TIMEOUT_MILLIS;
    }

    boolean isPatient() {
        return parameters.contains("tcp_user_timeout=" + LONG_TIMEOUT_MILLIS);
    }

    LibpqUrl withoutTimeouts() {
        return without("tcp_user_timeout|keepalives_\\w+");
    }

    /// @param names a regular expression.
    LibpqUrl without(String names) {
        return new LibpqUrl(
                beginning,
                hosts,
                database,
                parameters.stream().filter(it -> !it.matches("(%s)=.*".formatted(names))).toList());
    }

    /// Returns a URL for each host.
    List<String> singles() {
        return hosts.stream()
                .map(host -> new LibpqUrl(beginning, List.of(host), database, parameters).text())
                .toList();
    }

    boolean needsPrimary() {
        return parameters.contains("target_session_attrs=read-write");
    }

    String text() {
        return "%s%s/%s?%s"
                .formatted(
                        beginning, String.join(",", hosts), database, String.join("&", parameters));
    }

    @Override
    public String toString() {
        return database + " at " + hosts;
    }
}
