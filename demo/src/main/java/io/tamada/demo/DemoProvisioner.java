package io.tamada.demo;

import io.tamada.demo.ProvisionerRequests.ProvisionerRequest;
import io.tamada.demo.ProvisionerRequests.ProvisionerVerb;
import java.io.IOException;
import java.util.regex.Pattern;

/// Adds, stops and deletes the nodes of the demo for `tamada expand` and `tamada shrink`.
record DemoProvisioner(ProvisionerRequests requests, DemoCluster cluster, Screen screen) {

    /// A name becomes a directory, whose Unix sockets need a short path. No other file of the demo
    /// has a name that ends with a digit.
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,14}[0-9]");

    /// Continues the work on all pending requests. This method does not wait.
    void serve() throws DemoFailure {
        try {
            for (ProvisionerRequest request : requests.pending()) {
                if (request.verb() == ProvisionerVerb.ADD) {
                    add(request);
                } else {
                    stop(request);
                }
            }
        } catch (IOException failure) {
            throw new DemoFailure("cannot serve the provisioner: " + failure, failure);
        }
    }

    private void add(ProvisionerRequest request) throws DemoFailure, IOException {
        String name = request.node();
        if (!NAME.matcher(name).matches()) {
            refuse(
                    request,
                    "In the demo, a name has up to 16 lowercase letters, digits and dashes, begins with a letter and ends with a digit.");
        } else if (cluster.has(name)) {
            requests.reply(request, null);
        } else if (cluster.isStoppingNodes()) {
            // A node that is stopping still uses its name and its ports.
            return;
        } else if (cluster.keepsDataOf(name)) {
            refuse(request, "A stopped node with this name still has data. Choose another name.");
        } else if (cluster.nodes().size() >= Demo.MAX_NODES) {
            refuse(request, "The demo has at most %d nodes.".formatted(Demo.MAX_NODES));
        } else {
            cluster.add(name);
            screen.print(DemoClock.now() + "  the provisioner has started " + name);
            requests.reply(request, null);
        }
    }

    private void stop(ProvisionerRequest request) throws IOException {
        String name = request.node();
        cluster.retire(name, /* deletesData= */ request.verb() == ProvisionerVerb.REMOVE);
        if (!cluster.isStopping(name)) {
            requests.reply(request, null);
        }
    }

    private void refuse(ProvisionerRequest request, String reason) throws IOException {
        screen.print(
                "%s  the provisioner cannot add %s. %s"
                        .formatted(DemoClock.now(), request.node(), reason));
        requests.reply(request, reason);
    }
}
