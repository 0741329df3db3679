package io.tamada.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tamada.command.AgentInvocation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.net.ExtendedSocketOptions;

/// One conversation with `tamada-client`.
///
/// A field is one character for its kind, a text and a zero byte. A message of the agent ends with
/// a further zero byte, and the request ends with the caller's half of the connection.
///
/// | message | fields |
/// |---|---|
/// | greeting | `b` build, `c` configuration file, `v` each variable with its value |
/// | request | `v` names of variables, `c` value of `-c`, `s` `SUDO_USER`, `a` each argument |
/// | response | `x` exit code, then `1` and `2` for standard output and standard error |
///
/// The caller sends its request only if the greeting matches its own build, file and variables. An
/// agent that was frozen therefore runs no command whose caller has given up waiting for the
/// greeting. The agent declines a request by closing the connection. It sends the `x` of the
/// response before it writes the audit log, and from then on the caller waits for the rest.
///
/// @param owner the agent's user.
/// @param hasRequest is set when the request has arrived.
record CommandSession(
        SocketChannel caller, String build, Path configFile, String owner, AtomicBoolean hasRequest)
        implements Runnable {

    private static final int MAX_REQUEST_BYTES = 4096;

    @Override
    public void run() {
        try (caller) {
            // Both users can read everything that the agent can.
            String user = caller.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
            if ((user.equals("root") || user.equals(owner)) && hasSpareHeap()) {
                send(greeting());
                byte[] request = Channels.newInputStream(caller).readNBytes(MAX_REQUEST_BYTES + 1);
                if (request.length > 0 && request.length <= MAX_REQUEST_BYTES) {
                    hasRequest.set(true);
                    answer(user, List.of(new String(request, UTF_8).split("\0", -1)));
                }
            }
        } catch (IOException _) {
            // The caller has left, or its time is over.
        }
    }

    private static boolean hasSpareHeap() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory() < runtime.maxMemory() / 2;
    }

    private List<String> greeting() {
        List<String> fields = new ArrayList<>(List.of("b" + build, "c" + configFile));
        for (Map.Entry<String, String> variable : System.getenv().entrySet()) {
            if (variable.getKey().startsWith("PATRONI_")
                    || variable.getKey().startsWith("TAMADA_")) {
                fields.add("v" + variable.getKey() + "=" + variable.getValue());
            }
        }
        return fields;
    }

    private void answer(String user, List<String> request) throws IOException {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.keySet().retainAll(texts(request, "v"));
        for (String name : texts(request, "s")) {
            environment.put("SUDO_USER", name);
        }
        var invocation = new AgentInvocation(user, environment, this::announceResponse);
        var output = new RecordedOutput(invocation);
        var command = new ServedCommand(configFile, texts(request, "c"), texts(request, "a"));
        int code = invocation.run(() -> command.run(output));
        if (code != ServedCommand.DECLINED && invocation.commit()) {
            List<String> response = new ArrayList<>(List.of(Integer.toString(code)));
            response.addAll(output.fields());
            send(response);
        }
    }

    private boolean announceResponse() {
        try {
            return caller.write(ByteBuffer.wrap(new byte[] {'x'})) == 1;
        } catch (IOException _) {
            return false;
        }
    }

    private static List<String> texts(List<String> fields, String kind) {
        List<String> texts = new ArrayList<>();
        for (String field : fields) {
            if (field.startsWith(kind)) {
                texts.add(field.substring(1));
            }
        }
        return texts;
    }

    private void send(List<String> fields) throws IOException {
        Channels.newOutputStream(caller)
                .write((String.join("\0", fields) + "\0\0").getBytes(UTF_8));
    }
}
