package io.tamada.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Passes the calls of the nodes' provisioner to the demo, which owns the processes of the nodes.
///
/// The provisioner is a script that creates the file `requests/VERB.NAME`, and waits until the demo
/// has deleted that file.
record ProvisionerRequests(DemoDirectory directory) {

    private static final String SCRIPT = "provisioner";
    private static final String REQUESTS = "requests";
    private static final String REFUSALS = "refusals";
    private static final Pattern REQUEST = Pattern.compile("(add|stop|remove)\\.(.+)");

    enum ProvisionerVerb {
        ADD,
        STOP,
        REMOVE
    }

    record ProvisionerRequest(ProvisionerVerb verb, String node) {
        String fileName() {
            return verb.name().toLowerCase(Locale.ROOT) + "." + node;
        }
    }

    /// Returns the value of the setting `tamada.provisioner`.
    String command() {
        return "sh " + directory.root().resolve(SCRIPT);
    }

    void open() throws IOException {
        directory.directory(REQUESTS);
        directory.directory(REFUSALS);
        directory.file(
                SCRIPT,
                """
                #!/bin/sh
                # The provisioner of this demo. Usage: sh provisioner add|stop|remove NAME
                set -eu
                cd %s
                # An earlier call for this node may have been killed.
                rm -f "requests/add.$2" "requests/stop.$2" "requests/remove.$2" "refusals/$1.$2"
                : >"requests/$1.$2"
                while [ -e "requests/$1.$2" ]; do
                    [ -d /proc/%d ] || { echo "The demo has ended." >&2; exit 1; }
                    sleep 0.2
                done
                [ ! -e "refusals/$1.$2" ] || { cat "refusals/$1.$2" >&2; exit 1; }
                """
                        .formatted(directory.root(), ProcessHandle.current().pid()));
    }

    List<ProvisionerRequest> pending() throws IOException {
        try (Stream<Path> files = Files.list(directory.root().resolve(REQUESTS))) {
            return files.sorted()
                    .map(file -> REQUEST.matcher(Objects.toString(file.getFileName())))
                    .filter(Matcher::matches)
                    .map(name ->
                            new ProvisionerRequest(
                                    ProvisionerVerb.valueOf(name.group(1).toUpperCase(Locale.ROOT)),
                                    name.group(2)))
                    .toList();
        }
    }

    /// @param refusal null if the request has been carried out.
    void reply(ProvisionerRequest request, @Nullable String refusal) throws IOException {
        if (refusal != null) {
            directory.file(REFUSALS + "/" + request.fileName(), refusal + "\n");
        }
        directory.delete(REQUESTS + "/" + request.fileName());
    }
}
